/** Registers a schema under a subject, or returns the existing version. */
import { createStoredRecord } from "../records/stored-record.ts";
import { normalizeSubjectName, parseQualifiedSubject } from "../records/subject-name.ts";
import { RegistryError } from "../registry-error.ts";
import type { SchemaReference, SchemaType } from "../schemas/index.ts";
import type { RegistryState } from "../state/registry-state.ts";
import { computeSchemaGuid } from "../state/schema-guid.ts";
import { schemaRecordValueToJson } from "../state/schema-value.ts";
import type { SchemaContent, SchemaVersion, SchemaWithId } from "../state/stored-schema.ts";
import { findIncompatibilities, incompatibleSchemaError } from "./check-compatibility.ts";
import type { RegistryOperationResult } from "./operation-result.ts";
import type { ParsedSchemaCache } from "./parsed-schema-cache.ts";
import { findReferencingSchemas, resolveReferences } from "./references.ts";
import { effectiveSubjectConfig, requireWritableSubject } from "./settings.ts";

export interface SchemaRequest extends SchemaContent {
  /** Only for subjects in the mode IMPORT. */
  readonly id?: number | undefined;
  readonly version?: number | undefined;
}

export interface RegisteredSchema {
  readonly id: number;
  readonly version: number;
  readonly guid: string;
}

export interface RegistryContext {
  readonly state: RegistryState;
  readonly known: ParsedSchemaCache;
}

export interface NormalizeOptions {
  /** Whether schemas that differ only in the order of unordered elements are equal. */
  readonly normalize: boolean;
}

/** Each takes about two kilobytes, plus the name of its subject. */
const schemasMax = 200_000;
const subjectCharactersMax = 1000;
/** Clients keep ids and versions in a signed 32-bit integer. */
const numberMax = 2 ** 31 - 1;

/** Throws RegistryError if the schema is invalid, incompatible, or must not be written. */
export function registerSchema(
  { state, known }: RegistryContext,
  subject: string,
  request: SchemaRequest,
  { normalize }: NormalizeOptions,
): RegistryOperationResult<RegisteredSchema> {
  requireValidSubjectName(subject);
  const mode = requireWritableSubject(state, subject);
  const config = effectiveSubjectConfig(state, subject);
  const { content } = toStoredSchemaContent({ state, known }, subject, request, {
    normalize: normalize || config.normalize,
    isStored: true,
  });
  const versions = state.versionsOf(subject);
  const valid = versions.filter(({ isDeleted }) => !isDeleted);
  if (mode === "IMPORT") return importSchema({ state, known }, subject, { ...request, ...content });
  if (request.id !== undefined && request.id > 0)
    throw new RegistryError(42205, `Subject ${subject} is not in import mode, so a schema id cannot be specified.`);
  const same = versionWith(known, valid, content);
  if (same !== undefined) return { records: [], result: registered(same) };
  const { context } = parseQualifiedSubject(subject);
  const parsed = known.parse(context, { ...request, references: content.references }, { isStored: false });
  const problems = findIncompatibilities(parsed, valid, config.level, known);
  if (problems.length > 0) throw incompatibleSchemaError(subject, config.level, problems);
  const identified = known.find(context, content);
  const id = identified?.id ?? state.highestId(context) + 1;
  return store(state, { subject, version: (versions.at(-1)?.version ?? 0) + 1, id, content, identified });
}

/** Returns the version with this schema. `isDeletedFound`: also a deleted one. Throws if there is none. */
export function lookUpSchema(
  parts: RegistryContext,
  subject: string,
  request: SchemaRequest,
  { normalize, isDeletedFound }: NormalizeOptions & { readonly isDeletedFound: boolean },
): SchemaVersion {
  const { state, known } = parts;
  const versions = state.versionsOf(subject).filter(({ isDeleted }) => isDeletedFound || !isDeleted);
  if (versions.length === 0) throw new RegistryError(40401, `Subject '${subject}' not found.`);
  const isNormalized = normalize || effectiveSubjectConfig(state, subject).normalize;
  const { content, parsed } = toStoredSchemaContent(parts, subject, request, {
    normalize: isNormalized,
    isStored: true,
  });
  const same = versionWith(known, versions, content);
  if (same !== undefined) return same;
  // A program that may not register must still find the version that an earlier release stored for its schema.
  const schema = parsed.legacyText?.(isNormalized);
  const legacy = schema === undefined ? undefined : versionWith(known, versions, { ...content, schema });
  if (legacy === undefined) throw new RegistryError(40403, "Schema not found");
  return legacy;
}

/** Returns the content in the form in which it is stored. `isStored` allows what only older registries accepted. */
export function toStoredSchemaContent(
  { state, known }: RegistryContext,
  subject: string,
  { schemaType, schema, references: given, metadata, ruleSet }: SchemaContent,
  { normalize, isStored = false }: NormalizeOptions & { readonly isStored?: boolean },
) {
  const { context } = parseQualifiedSubject(subject);
  const references: readonly SchemaReference[] = resolveReferences(state, context, given);
  const parsed = known.parse(context, { schemaType, schema, references }, { isStored });
  const newest = state.versionsOf(subject).findLast(({ isDeleted }) => !isDeleted)?.identified.content;
  const content: SchemaContent = {
    schemaType: schemaType satisfies SchemaType,
    schema: normalize ? parsed.normalizedText() : parsed.canonicalText,
    references,
    // Clients that do not know metadata must not remove it.
    metadata: metadata ?? newest?.metadata,
    ruleSet: ruleSet ?? newest?.ruleSet,
  };
  return { content, parsed };
}

function versionWith(
  known: ParsedSchemaCache,
  versions: readonly SchemaVersion[],
  content: SchemaContent,
): SchemaVersion | undefined {
  const [first] = versions;
  if (first === undefined) return undefined;
  const versionOf = (schema: SchemaWithId | undefined) => versions.findLast(({ identified }) => identified === schema);
  return versionOf(known.find(first.identified.context, content, (schema) => versionOf(schema) !== undefined));
}

function importSchema(
  { state, known }: RegistryContext,
  subject: string,
  request: SchemaRequest,
): RegistryOperationResult<RegisteredSchema> {
  const { id = 0, schemaType, schema, references, metadata, ruleSet } = request;
  if (id <= 0)
    throw new RegistryError(42205, `Subject ${subject} is in import mode, which requires an id for each schema.`);
  const content = { schemaType, schema, references, metadata, ruleSet };
  const { context } = parseQualifiedSubject(subject);
  const identified = state.schema(context, id);
  if (identified !== undefined && known.find(context, content, (each) => each === identified) === undefined)
    throw new RegistryError(42207, `Overwrite new schema with id ${id} is not permitted.`);
  const versions = state.versionsOf(subject);
  const same = versions.find((each) => each.identified === identified && !each.isDeleted);
  if (same !== undefined && (request.version ?? same.version) === same.version)
    return { records: [], result: registered(same) };
  const version = request.version ?? (versions.at(-1)?.version ?? 0) + 1;
  const replaced = state.version(subject, version);
  if (replaced !== undefined && replaced.identified !== identified) {
    const isSame = known.find(context, content, (each) => each === replaced.identified) !== undefined;
    requireReplaceable(state, replaced, isSame);
  }
  return store(state, { subject, version, id, content, identified });
}

/** Throws if records could no longer be read, or would be read by another schema. `isSame`: only the id changes. */
function requireReplaceable(state: RegistryState, replaced: SchemaVersion, isSame: boolean): void {
  const { subject, version, identified, isDeleted } = replaced;
  const [referrer] = isSame ? [] : findReferencingSchemas(state, [replaced], { areDeletedCounted: true });
  if (referrer !== undefined)
    throw new RegistryError(
      42205,
      `Version ${version} of ${subject} cannot be replaced, because the schema with the id ${referrer.id} refers to it. Import another version.`,
    );
  if (!isDeleted && identified.versions.size === 1)
    throw new RegistryError(
      42205,
      `Version ${version} of ${subject} has the id ${identified.id}, whose records could no longer be read. Import another version, or delete this one first.`,
    );
}

interface NewVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly content: SchemaContent;
  /** The same schema under another subject. */
  readonly identified: SchemaWithId | undefined;
}

function store(
  state: RegistryState,
  { subject, version, id, content, identified }: NewVersion,
): RegistryOperationResult<RegisteredSchema> {
  if (state.schemaCount >= schemasMax)
    throw new RegistryError(50001, `This registry has reached its limit of ${schemasMax} schemas.`);
  if (id > numberMax)
    throw new RegistryError(42205, `The id ${id} is above the limit of ${numberMax}. Each context has its own ids.`);
  if (version > numberMax) throw new RegistryError(42202, `The version ${version} is above the limit of ${numberMax}.`);
  const guid = identified?.guid ?? computeSchemaGuid(content);
  const value = schemaRecordValueToJson({
    subject,
    version,
    id,
    guid,
    content: identified?.content ?? content,
    isDeleted: false,
  });
  return {
    records: [createStoredRecord({ keytype: "SCHEMA", subject, version }, value)],
    result: { id, version, guid },
  };
}

function registered({ version, identified: { id, guid } }: SchemaVersion): RegisteredSchema {
  return { id, version, guid };
}

/** Throws if the name cannot be that of a subject. Control characters have several spellings in JSON. */
export function requireValidSubjectName(subject: string): void {
  const { subject: own } = parseQualifiedSubject(subject);
  // The state would replay a name such as `:.:a` as another subject.
  const isAmbiguous = subject !== normalizeSubjectName(subject) || /\p{Cc}/u.test(subject) || !subject.isWellFormed();
  if (own === "" || subject.length > subjectCharactersMax || isAmbiguous)
    throw new RegistryError(42208, `The specified subject '${subject.slice(0, 100)}' is not a valid subject.`);
}
