/**
 * The state of the registry. Only `replay` changes it, at startup and for new records.
 *
 * Invariant: the highest id of a context never decreases, so that no id is used twice.
 */
import { parseRoundedJson } from "@samsa/values";
import { decodeSchemasTopicKey, encodeSchemasTopicKey, type SchemasTopicKey } from "../records/record-key.ts";
import { createTombstone, type JsonObject, type SchemasTopicRecord } from "../records/stored-record.ts";
import { defaultSchemaContext, parseQualifiedSubject } from "../records/subject-name.ts";
import { LegacyRecordKeyTracker } from "./alternative-key-encodings.ts";
import { computeSchemaGuid } from "./schema-guid.ts";
import { readSchemaRecordValue, type SchemaRecordValue } from "./schema-value.ts";
import type { SchemaVersion, SchemaWithId } from "./stored-schema.ts";

interface Identified extends SchemaWithId {
  readonly versions: Set<SchemaVersion>;
}

interface Version extends SchemaVersion {
  readonly identified: Identified;
}

interface Context {
  readonly ids: Map<number, Identified>;
  /** The key is the result of `computeSchemaGuid` for the content. Imports can give it several ids. */
  readonly contents: Map<string, readonly Identified[]>;
  highestId: number;
}

/** The subject of the global settings. */
const everySubject = "";
/**
 * The value of this record contains the highest ids, because the SCHEMA record with the highest id may have been
 * deleted.
 */
const highestIdsField = "highestIds";

export class RegistryState {
  readonly #subjects = new Map<string, Map<number, Version>>();
  readonly #contexts = new Map<string, Context>([[defaultSchemaContext, newContext()]]);
  readonly #configs = new Map<string, JsonObject>();
  readonly #modes = new Map<string, string>();
  readonly #spellings = new LegacyRecordKeyTracker();
  /** Schemas that other registries have written, perhaps with a different text. Removed when they have been parsed. */
  readonly foreignSchemas: Set<SchemaWithId> = new Set();
  #schemaCount = 0;

  /** The number of versions of all subjects. */
  get schemaCount(): number {
    return this.#schemaCount;
  }

  /** The names of all subjects, including deleted ones, in order of their first version. */
  get subjects(): Iterable<string> {
    return this.#subjects.keys();
  }

  get contexts(): Iterable<string> {
    return this.#contexts.keys();
  }

  /** Returns all versions in ascending order, including deleted ones. */
  versionsOf(subject: string): readonly SchemaVersion[] {
    return [...(this.#subjects.get(subject)?.values() ?? [])].toSorted((a, b) => a.version - b.version);
  }

  version(subject: string, version: number): SchemaVersion | undefined {
    return this.#subjects.get(subject)?.get(version);
  }

  schema(context: string, id: number): SchemaWithId | undefined {
    return this.#contexts.get(context)?.ids.get(id);
  }

  schemasOf(context: string): Iterable<SchemaWithId> {
    return this.#contexts.get(context)?.ids.values() ?? [];
  }

  /** `contentId`: the result of `computeSchemaGuid` for the content. */
  schemasOfContent(context: string, contentId: string): readonly SchemaWithId[] {
    return withContent(this.#context(context), contentId);
  }

  /** Registers another text with the same meaning, so that the schema is found by it too. */
  alsoKnownAs({ context, id }: SchemaWithId, contentId: string): void {
    const contextState = this.#context(context);
    const schema = contextState.ids.get(id);
    if (schema !== undefined) addContent(contextState, contentId, schema);
  }

  /** Returns all schemas with this GUID, which is the same in all contexts. */
  schemasWithGuid(guid: string): SchemaWithId[] {
    return [...this.#contexts.values()].flatMap(({ ids }) => [...ids.values()].filter((each) => each.guid === guid));
  }

  highestId(context: string): number {
    return this.#contexts.get(context)?.highestId ?? 0;
  }

  /** Returns the subject's own settings, or the global ones if `subject` is omitted. */
  config(subject: string = everySubject): JsonObject | undefined {
    return this.#configs.get(subject);
  }

  mode(subject: string = everySubject): string | undefined {
    return this.#modes.get(subject);
  }

  /** Returns the records that delete a key in all its spellings. */
  deletionsOf(key: SchemasTopicKey): SchemasTopicRecord[] {
    return this.#spellings.of(encodeSchemasTopicKey(key)).map(createTombstone);
  }

  /** The deletions that are missing because only another spelling of the key was deleted. */
  get missingDeletions(): SchemasTopicRecord[] {
    return this.#spellings.left.map(createTombstone);
  }

  /** The record that preserves the highest ids when schemas are deleted. */
  get idsRecord(): SchemasTopicRecord {
    const highestIds = Object.fromEntries(Array.from(this.#contexts, ([name, { highestId }]) => [name, highestId]));
    return {
      key: encodeSchemasTopicKey({ keytype: "NOOP" }),
      value: JSON.stringify({ [highestIdsField]: highestIds }),
    };
  }

  /** Ignores records of other types. Throws if the record is not JSON. */
  replay({ key: written, value: text }: SchemasTopicRecord): void {
    const key = decodeSchemasTopicKey(written);
    if (key === undefined) return;
    const value = text === null || text === "" ? undefined : (parseRoundedJson(text) as JsonObject | null);
    const canonical = encodeSchemasTopicKey(key);
    if (!value) {
      this.#spellings.deleted(canonical, written);
      this.#delete(key);
      return;
    }
    this.#spellings.stored(canonical, written);
    this.#store(key, value);
  }

  #store(key: SchemasTopicKey, value: JsonObject): void {
    switch (key.keytype) {
      case "SCHEMA": {
        const schema = readSchemaRecordValue({ ...value, subject: key.subject, version: key.version });
        if (schema === undefined) throw new Error("the value is not a schema with an id");
        this.#storeSchema(schema);
        return;
      }
      case "CONFIG":
        this.#configs.set(key.subject ?? everySubject, value);
        return;
      case "MODE":
        if (typeof value.mode === "string") this.#modes.set(key.subject ?? everySubject, value.mode);
        return;
      case "DELETE_SUBJECT":
        this.#deleteSoftly(key.subject, Number(value.version));
        return;
      case "CLEAR_SUBJECT":
        for (const { subject, version, isDeleted } of this.versionsOf(key.subject))
          if (isDeleted) this.#remove(subject, version);
        return;
      case "NOOP":
        for (const [context, id] of Object.entries((value[highestIdsField] ?? {}) as JsonObject))
          if (typeof id === "number") this.#raise(this.#context(context), id);
    }
  }

  #delete(key: SchemasTopicKey): void {
    if (key.keytype === "SCHEMA") this.#remove(key.subject, key.version);
    else if (key.keytype === "CONFIG") this.#configs.delete(key.subject ?? everySubject);
    else if (key.keytype === "MODE") this.#modes.delete(key.subject ?? everySubject);
  }

  #storeSchema({ subject, version, id, guid: given, content, isDeleted }: SchemaRecordValue): void {
    this.#remove(subject, version);
    const { context: name } = parseQualifiedSubject(subject);
    const context = this.#context(name);
    this.#raise(context, id);
    const contentId = computeSchemaGuid(content);
    const guid = given ?? contentId;
    const known = context.ids.get(id);
    // Registries without fencing may have used an id twice. Then the first schema keeps it.
    const identified =
      known?.content.schema === content.schema
        ? known
        : { context: name, id, guid, content, versions: new Set<Version>() };
    if (known === undefined) {
      context.ids.set(id, identified);
      if (contentId !== given) this.foreignSchemas.add(identified);
      addContent(context, contentId, identified);
    }
    this.#put({ subject, version, identified, isDeleted });
    this.#schemaCount++;
  }

  #put(schema: Version): void {
    const versions = this.#subjects.get(schema.subject) ?? new Map<number, Version>();
    this.#subjects.set(schema.subject, versions.set(schema.version, schema));
    schema.identified.versions.add(schema);
  }

  #remove(subject: string, version: number): void {
    const versions = this.#subjects.get(subject);
    const schema = versions?.get(version);
    if (versions === undefined || schema === undefined) return;
    versions.delete(version);
    if (versions.size === 0) this.#subjects.delete(subject);
    this.#schemaCount--;
    const { identified } = schema;
    const context = this.#context(identified.context);
    const { ids, contents } = context;
    identified.versions.delete(schema);
    if (identified.versions.size > 0) return;
    if (ids.get(identified.id) === identified) ids.delete(identified.id);
    const contentId = computeSchemaGuid(identified.content);
    if (withContent(context, contentId).length === 0) contents.delete(contentId);
  }

  #deleteSoftly(subject: string, upTo: number): void {
    for (const schema of [...(this.#subjects.get(subject)?.values() ?? [])]) {
      if (schema.isDeleted || schema.version > upTo) continue;
      schema.identified.versions.delete(schema);
      this.#put({ ...schema, isDeleted: true });
    }
  }

  #context(name: string): Context {
    const known = this.#contexts.get(name);
    if (known !== undefined) return known;
    const context = newContext();
    this.#contexts.set(name, context);
    return context;
  }

  #raise(context: Context, id: number): void {
    context.highestId = Math.max(context.highestId, id);
  }
}

function withContent({ contents }: Context, contentId: string): readonly Identified[] {
  return contents.get(contentId)?.filter(({ versions }) => versions.size > 0) ?? [];
}

function addContent(context: Context, contentId: string, schema: Identified): void {
  context.contents.set(contentId, [...new Set(withContent(context, contentId)).add(schema)]);
}

function newContext(): Context {
  return { ids: new Map(), contents: new Map(), highestId: 0 };
}
