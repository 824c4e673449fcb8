/**
 * The schemas that were fetched from the registry. Each is fetched only once, because the schema of an id never
 * changes.
 */
import { BoundedMap, type Clock } from "@samsa/env";
import { defaultSchemaContext, formatQualifiedSubject, parseQualifiedSubject } from "../records/subject-name.ts";
import type { SchemaReference, SchemaSource, SchemaType } from "../schemas/schema.ts";
import type { RegistryApi, RetryOptions } from "./registry-api.ts";
import { RegistryError } from "./registry-error.ts";

/** Its number, or its GUID as text. */
export type SchemaIdOrGuid = number | string;

export interface StoredSchema {
  readonly id: number;
  readonly guid: string | undefined;
  readonly source: SchemaSource;
  /** Describes each reference that is not used, because an earlier one has the same name. */
  readonly replacedReferences?: readonly string[];
}

/** How long a schema is remembered as missing before it is requested again. */
const missingMs = 30_000;
/** The maximum number of missing schemas to remember, because records can contain any ids. */
const missingMax = 1000;
/** The maximum number of direct and indirect references of one schema. */
const referencesMax = 500;
/** Consumers wait without a time limit. */
const forever: RetryOptions = { forMs: Number.POSITIVE_INFINITY, isInBackground: true };

interface SchemaResponse {
  readonly id?: number;
  readonly guid?: string;
  readonly schema: string;
  readonly schemaType?: SchemaType;
  readonly references?: readonly SchemaReference[];
}

export class SchemaStore {
  readonly #api: RegistryApi;
  readonly #clock: Clock;
  readonly #context: string;
  readonly #schemas = new Map<SchemaIdOrGuid, StoredSchema>();
  readonly #missing = new BoundedMap<SchemaIdOrGuid, { readonly error: RegistryError; readonly untilMs: number }>(
    missingMax,
  );
  readonly #inFlight = new Map<SchemaIdOrGuid, Promise<void>>();
  readonly #warnedIds = new Set<number>();

  /** Each context has its own ids, and so needs its own store. */
  constructor(api: RegistryApi, clock: Clock, context: string = defaultSchemaContext) {
    this.#api = api;
    this.#context = context;
    this.#clock = clock;
  }

  has(key: SchemaIdOrGuid): boolean {
    return this.#schemas.has(key);
  }

  /** Returns the loaded schema. Throws the reason if it is not loaded. */
  get(key: SchemaIdOrGuid): StoredSchema {
    const schema = this.#schemas.get(key);
    if (schema !== undefined) return schema;
    throw this.#missing.get(key)?.error ?? new Error(`the schema ${key} has not been fetched from the registry`);
  }

  /**
   * Returns undefined if `get` already has a result. Otherwise resolves when it has, even if the schema does not exist.
   * Rejects with the last error after the timeout.
   */
  load(key: SchemaIdOrGuid, retry: RetryOptions = forever): Promise<void> | undefined {
    if (this.#schemas.has(key)) return undefined;
    if ((this.#missing.get(key)?.untilMs ?? 0) > this.#clock.monotonicMs()) return undefined;
    const inProgress = this.#inFlight.get(key) ?? this.#load(key, retry).finally(() => this.#inFlight.delete(key));
    this.#inFlight.set(key, inProgress);
    return inProgress;
  }

  pathOf(id: number): string {
    const subject = formatQualifiedSubject({ context: this.#context, subject: "" });
    return `/schemas/ids/${id}${subject === "" ? "" : `?subject=${encodeURIComponent(subject)}`}`;
  }

  add(schema: StoredSchema): void {
    this.#schemas.set(schema.id, schema);
    if (schema.guid !== undefined) this.#schemas.set(schema.guid, schema);
  }

  /** Loads all current versions of a subject. */
  async loadVersions(subject: string, retry: RetryOptions): Promise<void> {
    for (const schema of await this.versions(subject, retry)) this.add(schema);
  }

  /** Returns all current versions of a subject, the oldest first. */
  async versions(subject: string, retry: RetryOptions): Promise<StoredSchema[]> {
    const path = `/subjects/${encodeURIComponent(subject)}/versions`;
    const versions = (await this.#api.request("GET", path, retry)) as readonly number[];
    const schemas: StoredSchema[] = [];
    // One after the other: registries limit requests, and old versions are few.
    for (const version of versions) schemas.push(await this.version(subject, version, retry));
    return schemas;
  }

  async version(subject: string, version: number | "latest", retry: RetryOptions): Promise<StoredSchema> {
    const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}`;
    const response = (await this.#api.request("GET", path, retry)) as SchemaResponse;
    const schema = await this.#schemaOf(response, response.id ?? 0, retry, parseQualifiedSubject(subject).context);
    // Older versions are also loaded if no record has them.
    if (version === "latest") this.warnOfReplacedReferences(schema, subject);
    return schema;
  }

  /** Warns once for each schema. */
  warnOfReplacedReferences({ id, replacedReferences = [] }: StoredSchema, subject?: string): void {
    if (replacedReferences.length === 0 || this.#warnedIds.has(id)) return;
    this.#warnedIds.add(id);
    for (const replaced of replacedReferences)
      this.#api.logger.warn(
        `The schema ${subject === undefined ? id : `of ${subject}`} uses ${replaced}, because an earlier reference needs it. List the other one first to use that.`,
      );
  }

  /**
   * The texts of the references, in order of their dependencies. As in Confluent's clients, the first reference with a
   * name is used. `context` is that of the referring schema.
   */
  async dependencies(
    references: readonly SchemaReference[],
    retry: RetryOptions,
    context: string = this.#context,
  ): Promise<{ readonly dependencies: ReadonlyMap<string, string>; readonly replacedReferences: readonly string[] }> {
    const dependencies = new Map<string, string>();
    const replacedReferences: string[] = [];
    const begun = new Map<string, { readonly subject: string; readonly version: number }>();
    const add = async (reference: SchemaReference, from: string): Promise<void> => {
      const { name, subject: given, version } = reference;
      const subject = given.startsWith(":.") ? given : formatQualifiedSubject({ context: from, subject: given });
      const used = begun.get(name);
      if (used !== undefined) {
        const isOwn = references.includes(reference);
        // A newer version is the usual way to update what other references need.
        const isReplaced =
          used.subject === subject ? used.version < version || (isOwn && used.version > version) : isOwn;
        if (isReplaced)
          replacedReferences.push(
            `version ${used.version} of ${used.subject} for ${name}, not version ${version} of ${subject}`,
          );
        return;
      }
      begun.set(name, { subject, version });
      if (begun.size > referencesMax) throw new Error(`the schema has more than ${referencesMax} references`);
      // Old records still need the references of deleted schemas. The version -1 is the latest one that is not deleted.
      const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}${version > 0 ? "?deleted=true" : ""}`;
      const response = (await this.#api.request("GET", path, retry)) as SchemaResponse;
      for (const each of response.references ?? []) await add(each, parseQualifiedSubject(subject).context);
      dependencies.set(name, response.schema);
    };
    for (const each of references) await add(each, context);
    return { dependencies, replacedReferences };
  }

  async #load(key: SchemaIdOrGuid, retry: RetryOptions): Promise<void> {
    const path = typeof key === "number" ? this.pathOf(key) : `/schemas/guids/${key}`;
    try {
      const response = (await this.#api.request("GET", path, retry)) as SchemaResponse;
      const schema = await this.#schemaOf(response, response.id ?? (typeof key === "number" ? key : 0), retry);
      this.#schemas.set(key, schema);
      this.warnOfReplacedReferences(schema);
    } catch (error) {
      // Other errors, such as a refused login, are not caused by the record.
      if (!RegistryError.is(error) || !isMissing(error)) throw error;
      const reason = new RegistryError(error.code, `the schema ${key} is not in the registry`);
      this.#missing.set(key, { error: reason, untilMs: this.#clock.monotonicMs() + missingMs });
    }
  }

  async #schemaOf(response: SchemaResponse, id: number, retry: RetryOptions, context?: string): Promise<StoredSchema> {
    const { schema, schemaType = "AVRO", references = [], guid } = response;
    const { dependencies, replacedReferences } = await this.dependencies(references, retry, context);
    return { id, guid, source: { schemaType, schema, references, dependencies }, replacedReferences };
  }
}

/** A plain 404 comes from something that is not a registry. */
function isMissing({ code }: RegistryError): boolean {
  return Math.floor(code / 100) === 404;
}
