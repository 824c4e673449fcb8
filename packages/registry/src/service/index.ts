export {
  findIncompatibilities,
  incompatibilityText,
  incompatibleSchemaError,
} from "../operations/check-compatibility.ts";
export { type DeleteOptions, deleteSubject, deleteVersion } from "../operations/delete-schemas.ts";
export { referrersOf } from "../operations/references.ts";
export {
  lookUpSchema,
  type RegistryContext,
  registerSchema,
  requireSubject,
  type SchemaRequest,
  toStoredContent,
} from "../operations/register-schema.ts";
export {
  type CompatibilityLevel,
  type ConfigUpdate,
  compatibilityLevels,
  configFor,
  deleteConfig,
  deleteMode,
  type Mode,
  modeFor,
  modes,
  noSubjectConfigError,
  noSubjectModeError,
  setConfig,
  setMode,
} from "../operations/settings.ts";
export type { JsonObject } from "../records/stored-record.ts";
export { RegistryError } from "../registry-error.ts";
export type { SchemaVersion, SchemaWithId } from "../state/stored-schema.ts";
export { defaultContext, joinSubject, splitSubject, storedSubject } from "../state/subject-name.ts";
export { type OpenRegistryOptions, openRegistry } from "./open-registry.ts";
export { type RegistryAddress, urlOf } from "./primary-election.ts";
export { NotPrimaryError, Registry } from "./registry.ts";
