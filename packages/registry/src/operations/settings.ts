/**
 * The compatibility level and the mode of subjects. Each setting that a subject lacks is inherited from its context,
 * or else from the global ones.
 */
import { createStoredRecord, type JsonObject } from "../records/stored-record.ts";
import { defaultSchemaContext, formatQualifiedSubject, parseQualifiedSubject } from "../records/subject-name.ts";
import { RegistryError } from "../registry-error.ts";
import type { RegistryState } from "../state/registry-state.ts";
import type { RegistryOperationResult } from "./operation-result.ts";

export const compatibilityLevels = [
  "NONE",
  "BACKWARD",
  "BACKWARD_TRANSITIVE",
  "FORWARD",
  "FORWARD_TRANSITIVE",
  "FULL",
  "FULL_TRANSITIVE",
] as const;
export type CompatibilityLevel = (typeof compatibilityLevels)[number];

export const registryModes = ["READWRITE", "READONLY", "READONLY_OVERRIDE", "IMPORT"] as const;
export type RegistryMode = (typeof registryModes)[number];

const defaultLevel = "BACKWARD";
const defaultMode = "READWRITE";

/** The settings that a PUT may change. */
export interface SubjectConfigUpdate {
  readonly level?: CompatibilityLevel;
  /** Whether schemas are compared and stored in their normalized form. */
  readonly normalize?: boolean;
}

export interface SubjectConfig {
  readonly level: CompatibilityLevel;
  readonly normalize: boolean;
  /** All settings, including those that only other registries support. */
  readonly all: JsonObject;
}

/** The subject, its context, and the global settings, in order of precedence. */
function scopesFor(subject: string): (string | undefined)[] {
  const { context } = parseQualifiedSubject(subject);
  const ofContext = context === defaultSchemaContext ? [] : [formatQualifiedSubject({ context, subject: "" })];
  return [subject, ...ofContext, undefined];
}

export function effectiveSubjectConfig(state: RegistryState, subject?: string): SubjectConfig {
  const found = subject === undefined ? [state.config()] : scopesFor(subject).map((scope) => state.config(scope));
  const inherited = (name: string) =>
    found.map((config) => config?.[name] ?? undefined).find((each) => each !== undefined);
  const normalize = inherited("normalize");
  const all: JsonObject = {
    ...found.find((config) => config !== undefined),
    compatibilityLevel: inherited("compatibilityLevel") ?? defaultLevel,
    ...(normalize === undefined ? {} : { normalize }),
  };
  const written = String(all.compatibilityLevel).toUpperCase();
  const level = compatibilityLevels.find((each) => each === written) ?? defaultLevel;
  return { level, normalize: all.normalize === true, all };
}

export function effectiveSubjectMode(state: RegistryState, subject?: string): RegistryMode {
  // This global mode overrides the modes of all subjects.
  if (state.mode() === "READONLY_OVERRIDE") return "READONLY_OVERRIDE";
  const found = subject === undefined ? [state.mode()] : scopesFor(subject).map((scope) => state.mode(scope));
  const written = found.find((mode) => mode !== undefined);
  return registryModes.find((each) => each === written) ?? defaultMode;
}

/** Throws if the subject is read-only. Returns its mode. */
export function requireWritableSubject(state: RegistryState, subject: string): RegistryMode {
  const mode = effectiveSubjectMode(state, subject);
  if (mode === "READONLY" || mode === "READONLY_OVERRIDE")
    throw new RegistryError(42205, `Subject ${subject} is in read-only mode.`);
  return mode;
}

export function setConfig(
  state: RegistryState,
  subject: string | undefined,
  update: SubjectConfigUpdate,
): RegistryOperationResult<JsonObject> {
  const { level, normalize } = update;
  const value = {
    ...(subject === undefined ? { compatibilityLevel: defaultLevel } : {}),
    ...state.config(subject),
    ...(level === undefined ? {} : { compatibilityLevel: level }),
    ...(normalize === undefined ? {} : { normalize }),
  };
  return { records: [createStoredRecord({ keytype: "CONFIG", subject: subject ?? null }, value)], result: value };
}

/** Returns the deleted setting. */
export function deleteConfig(state: RegistryState, subject: string | undefined): RegistryOperationResult<JsonObject> {
  const set = state.config(subject);
  if (set === undefined && subject !== undefined) throw noSubjectConfigError(subject);
  const records = state.deletionsOf({ keytype: "CONFIG", subject: subject ?? null });
  return { records, result: set ?? {} };
}

export function setMode(
  state: RegistryState,
  subject: string | undefined,
  { mode, isForced }: { readonly mode: RegistryMode; readonly isForced: boolean },
): RegistryOperationResult<RegistryMode> {
  if (mode === "IMPORT" && !isForced) {
    const names = subject === undefined ? [...state.subjects] : [subject];
    const used = names.find((name) => state.versionsOf(name).some(({ isDeleted }) => !isDeleted));
    if (used !== undefined)
      throw new RegistryError(
        42205,
        `Cannot switch to import mode, because there are already schemas, for example for ${used}. Use force=true to import anyway.`,
      );
  }
  return { records: [createStoredRecord({ keytype: "MODE", subject: subject ?? null }, { mode })], result: mode };
}

/** Returns the deleted setting. */
export function deleteMode(state: RegistryState, subject: string | undefined): RegistryOperationResult<string> {
  const set = state.mode(subject);
  if (set === undefined && subject !== undefined) throw noSubjectModeError(subject);
  return { records: state.deletionsOf({ keytype: "MODE", subject: subject ?? null }), result: set ?? defaultMode };
}

export function noSubjectConfigError(subject: string): RegistryError {
  return new RegistryError(40408, `Subject '${subject}' does not have subject-level compatibility configured`);
}

export function noSubjectModeError(subject: string): RegistryError {
  return new RegistryError(40409, `Subject '${subject}' does not have subject-level mode configured`);
}
