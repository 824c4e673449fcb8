export {
  findIncompatibilities,
  formatIncompatibility,
  incompatibleSchemaError,
} from "../operations/check-compatibility.ts";
export { type DeleteOptions, deleteSubject, deleteVersion } from "../operations/delete-schemas.ts";
export { findReferencingSchemas } from "../operations/references.ts";
export {
  lookUpSchema,
  type RegistryContext,
  registerSchema,
  requireValidSubjectName,
  type SchemaRequest,
  toStoredSchemaContent,
} from "../operations/register-schema.ts";
export {
  type CompatibilityLevel,
  compatibilityLevels,
  deleteConfig,
  deleteMode,
  effectiveSubjectConfig,
  effectiveSubjectMode,
  noSubjectConfigError,
  noSubjectModeError,
  type RegistryMode,
  registryModes,
  type SubjectConfigUpdate,
  setConfig,
  setMode,
} from "../operations/settings.ts";
export type { JsonObject } from "../records/stored-record.ts";
export {
  defaultSchemaContext,
  formatQualifiedSubject,
  normalizeSubjectName,
  parseQualifiedSubject,
} from "../records/subject-name.ts";
export { RegistryError } from "../registry-error.ts";
export type { SchemaVersion, SchemaWithId } from "../state/stored-schema.ts";
export { type OpenRegistryOptions, openRegistry } from "./open-registry.ts";
export { type RegistryAddress, registryUrlOf } from "./primary-election.ts";
export { NotPrimaryError, RegistryService } from "./registry.ts";
