/**
 * The schemas that were fetched from the registry. Each is fetched only once, because the schema of an id never
 * changes.
 */
import { BoundedMap, type Clock, mapConcurrently } from "@samsa/env";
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
/** Registries limit the rate of requests. */
const concurrentRequestsMax = 8;
/** Consumers wait without a time limit. */
const forever: RetryOptions = { forMs: Number.POSITIVE_INFINITY, isInBackground: true };

interface SchemaResponse {
  readonly subject?: string;
  readonly version?: number;
  readonly id?: number;
  readonly guid?: string;
  readonly schema: string;
  readonly schemaType?: SchemaType;
  readonly references?: readonly SchemaReference[];
}

/** The responses for references by path. They are kept for one call, because a deleted version may be used again. */
type ReferenceResponses = Map<string, Promise<SchemaResponse>>;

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
  #canList = true;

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
    const inProgress = this.#inFlight.getOrInsertComputed(key, () =>
      this.#load(key, retry).finally(() => this.#inFlight.delete(key)),
    );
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
    const listed = versions.length > 2 ? await this.#list(subject, versions.length) : [];
    const byVersion = new Map(listed.map((response) => [response.version, response]));
    const { context } = parseQualifiedSubject(subject);
    const references: ReferenceResponses = new Map();
    return mapConcurrently(versions, concurrentRequestsMax, async (version) => {
      const response =
        byVersion.get(version) ?? ((await this.#api.request("GET", `${path}/${version}`, retry)) as SchemaResponse);
      return this.#schemaOf(response, response.id ?? 0, retry, context, references);
    });
  }

  /** Returns the versions that one request finds. Not every registry has this route, or allows it to every user. */
  async #list(subject: string, limit: number): Promise<SchemaResponse[]> {
    if (!this.#canList) return [];
    try {
      const path = `/schemas?subjectPrefix=${encodeURIComponent(subject)}&limit=${limit}`;
      const listed = (await this.#api.request("GET", path, { forMs: 0 })) as readonly SchemaResponse[];
      return listed.filter((each) => each.subject === subject);
    } catch (error) {
      if (RegistryError.is(error)) this.#canList = false;
      return [];
    }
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
    responses: ReferenceResponses = new Map(),
  ): Promise<{ readonly dependencies: ReadonlyMap<string, string>; readonly replacedReferences: readonly string[] }> {
    const dependencies = new Map<string, string>();
    const replacedReferences: string[] = [];
    const begun = new Map<string, { readonly subject: string; readonly version: number }>();
    const addAll = async (siblings: readonly SchemaReference[], from: string): Promise<void> => {
      // They are requested concurrently, and added in order.
      const needed = siblings.filter(({ name }) => !begun.has(name)).slice(0, referencesMax);
      await mapConcurrently(needed, concurrentRequestsMax, (each) =>
        this.#reference(subjectOf(each, from), each.version, retry, responses),
      ).catch(() => {});
      for (const each of siblings) await add(each, from);
    };
    const add = async (reference: SchemaReference, from: string): Promise<void> => {
      const { name, version } = reference;
      const subject = subjectOf(reference, from);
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
      const response = await this.#reference(subject, version, retry, responses);
      await addAll(response.references ?? [], parseQualifiedSubject(subject).context);
      dependencies.set(name, response.schema);
    };
    await addAll(references, context);
    return { dependencies, replacedReferences };
  }

  #reference(
    subject: string,
    version: number,
    retry: RetryOptions,
    responses: ReferenceResponses,
  ): Promise<SchemaResponse> {
    // Old records still need the references of deleted schemas. The version -1 is the latest one that is not deleted.
    const path = `/subjects/${encodeURIComponent(subject)}/versions/${version}${version > 0 ? "?deleted=true" : ""}`;
    const response = responses.getOrInsertComputed(
      path,
      () => this.#api.request("GET", path, retry) as Promise<SchemaResponse>,
    );
    return response;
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

  async #schemaOf(
    response: SchemaResponse,
    id: number,
    retry: RetryOptions,
    context?: string,
    responses?: ReferenceResponses,
  ): Promise<StoredSchema> {
    const { schema, schemaType = "AVRO", references = [], guid } = response;
    const { dependencies, replacedReferences } = await this.dependencies(references, retry, context, responses);
    return { id, guid, source: { schemaType, schema, references, dependencies }, replacedReferences };
  }
}

function subjectOf({ subject }: SchemaReference, context: string): string {
  return subject.startsWith(":.") ? subject : formatQualifiedSubject({ context, subject });
}

/** A plain 404 comes from something that is not a registry. */
function isMissing({ code }: RegistryError): boolean {
  return Math.floor(code / 100) === 404;
}
