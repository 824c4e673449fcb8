/** Adds the schemas of a lost registry with their old ids, so that its records can be decoded again. */
import { decodeSchemasTopicKey } from "../records/record-key.ts";
import { createStoredRecord, type SchemasTopicRecord } from "../records/stored-record.ts";
import { RegistryState } from "../state/registry-state.ts";
import { computeSchemaGuid } from "../state/schema-guid.ts";
import { schemaRecordValueToJson } from "../state/schema-value.ts";
import type { SchemaVersion } from "../state/stored-schema.ts";
import type { RegistryOperationResult } from "./operation-result.ts";

export interface RestoreResult {
  /** The number of versions that were added. */
  readonly versions: number;
  /** The subjects of the lost registry. */
  readonly subjects: readonly string[];
  /** An id or a version that means another schema now. Then no schema is added, because they may refer to it. */
  readonly conflict: string | undefined;
}

/** The first record reserves all old ids, also after a conflict. What exists already is not changed. */
export function restoreSchemas(
  state: RegistryState,
  saved: readonly SchemasTopicRecord[],
): RegistryOperationResult<RestoreResult> {
  const old = new RegistryState();
  const valid = saved.filter((record) => replays(old, record));
  old.replay(state.idsRecord);
  const all = [...old.contexts].flatMap((context) => [...old.schemasOf(context)].flatMap((each) => [...each.versions]));
  const conflict = all.map((version) => conflictOf(state, version)).find((each) => each !== undefined);
  const subjects = [...old.subjects];
  if (conflict !== undefined) return { records: [old.idsRecord], result: { versions: 0, subjects, conflict } };
  const schemas = all.filter(({ subject, version }) => state.version(subject, version) === undefined).map(recordOf);
  const settings = valid.filter((record) => isMissingSetting(state, record));
  return {
    records: [old.idsRecord, ...schemas, ...settings],
    result: { versions: schemas.length, subjects, conflict },
  };
}

/** The lost registry has ignored invalid records, too. */
function replays(state: RegistryState, record: SchemasTopicRecord): boolean {
  try {
    state.replay(record);
    return true;
  } catch {
    return false;
  }
}

function conflictOf(state: RegistryState, { subject, version, identified }: SchemaVersion): string | undefined {
  const { context, id, content } = identified;
  const withId = state.schema(context, id);
  if (withId !== undefined && computeSchemaGuid(withId.content) !== computeSchemaGuid(content))
    return `id ${id} was version ${version} of ${subject}, and is another schema now`;
  const idNow = state.version(subject, version)?.identified.id ?? id;
  return idNow === id ? undefined : `version ${version} of ${subject} had id ${id}, and has id ${idNow} now`;
}

function recordOf({ subject, version, identified, isDeleted }: SchemaVersion): SchemasTopicRecord {
  const { id, guid, content } = identified;
  const value = schemaRecordValueToJson({ subject, version, id, guid, content, isDeleted });
  return createStoredRecord({ keytype: "SCHEMA", subject, version }, value);
}

function isMissingSetting(state: RegistryState, record: SchemasTopicRecord): boolean {
  const key = decodeSchemasTopicKey(record.key);
  if (key?.keytype !== "CONFIG" && key?.keytype !== "MODE") return false;
  const subject = key.subject ?? undefined;
  return (key.keytype === "CONFIG" ? state.config(subject) : state.mode(subject)) === undefined;
}
