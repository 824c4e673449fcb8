/**
 * Deletes versions. The first deletion is soft: the version is no longer found by its subject, but consumers of old
 * records still find its schema by id. The second one, with `isPermanent`, deletes it in the log.
 */
import { createStoredRecord, type SchemasTopicRecord } from "../records/stored-record.ts";
import { RegistryError } from "../registry-error.ts";
import type { RegistryState } from "../state/registry-state.ts";
import { schemaRecordValueToJson } from "../state/schema-value.ts";
import type { SchemaVersion } from "../state/stored-schema.ts";
import type { RegistryOperationResult } from "./operation-result.ts";
import { findReferencingSchemas } from "./references.ts";
import { requireWritableSubject } from "./settings.ts";

export interface DeleteOptions {
  readonly isPermanent: boolean;
}

/** Returns the numbers of the deleted versions. */
export function deleteSubject(
  state: RegistryState,
  subject: string,
  { isPermanent }: DeleteOptions,
): RegistryOperationResult<number[]> {
  const versions = state.versionsOf(subject);
  if (versions.length === 0) throw new RegistryError(40401, `Subject '${subject}' not found.`);
  requireWritableSubject(state, subject);
  const valid = versions.filter(({ isDeleted }) => !isDeleted);
  if (isPermanent) {
    if (valid.length > 0)
      throw new RegistryError(40405, `Subject '${subject}' was not deleted first before being permanently deleted`);
    return { records: permanentDeletion(state, versions), result: versions.map(({ version }) => version) };
  }
  if (valid.length === 0)
    throw new RegistryError(40404, `Subject '${subject}' was soft deleted.Set permanent=true to delete permanently`);
  requireNoReferrers(state, valid, { areDeletedCounted: false });
  const settings = [
    ...(state.config(subject) === undefined ? [] : state.deletionsOf({ keytype: "CONFIG", subject })),
    ...(state.mode(subject) === undefined ? [] : state.deletionsOf({ keytype: "MODE", subject })),
  ];
  // Compaction replaces an earlier deletion by this one, so it includes the versions that are deleted already.
  const deletion = createStoredRecord(
    { keytype: "DELETE_SUBJECT", subject },
    { subject, version: versions.at(-1)?.version },
  );
  return { records: [deletion, ...settings], result: valid.map(({ version }) => version) };
}

export function deleteVersion(
  state: RegistryState,
  { subject, version, isDeleted, identified }: SchemaVersion,
  { isPermanent }: DeleteOptions,
): RegistryOperationResult<number> {
  requireWritableSubject(state, subject);
  const schema = { subject, version, isDeleted, identified };
  if (isPermanent) {
    if (!isDeleted)
      throw new RegistryError(
        40407,
        `Subject '${subject}' Version ${version} was not deleted first before being permanently deleted`,
      );
    return { records: permanentDeletion(state, [schema]), result: version };
  }
  if (isDeleted)
    throw new RegistryError(
      40406,
      `Subject '${subject}' Version ${version} was soft deleted. Set permanent=true to delete permanently`,
    );
  requireNoReferrers(state, [schema], { areDeletedCounted: false });
  const value = schemaRecordValueToJson({ subject, version, ...identified, isDeleted: true });
  return { records: [createStoredRecord({ keytype: "SCHEMA", subject, version }, value)], result: version };
}

function permanentDeletion(state: RegistryState, versions: readonly SchemaVersion[]): SchemasTopicRecord[] {
  requireNoReferrers(state, versions, { areDeletedCounted: true });
  const deletions = versions.flatMap(({ subject, version }) =>
    state.deletionsOf({ keytype: "SCHEMA", subject, version }),
  );
  // The highest id may be among them, and must not be used again.
  return [state.idsRecord, ...deletions];
}

function requireNoReferrers(
  state: RegistryState,
  versions: readonly SchemaVersion[],
  options: { readonly areDeletedCounted: boolean },
): void {
  const deleted = new Set(versions.map(({ subject, version }) => state.version(subject, version)));
  // A schema that is deleted with them can also be a version of another subject.
  const referrer = findReferencingSchemas(state, versions, options)
    .flatMap((schema) => [...schema.versions])
    .find((each) => !deleted.has(each) && (options.areDeletedCounted || !each.isDeleted));
  if (referrer === undefined) return;
  const [{ subject, version } = {}] = versions;
  const by = `${referrer.subject} version ${referrer.version}`;
  throw new RegistryError(
    42206,
    `One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=${subject},version=${version}}: ${by} refers to it.`,
  );
}
