/** What streams and tables need from a schema registry, and its implementation by HTTP. */
import { loggerFromOptions } from "@samsa/client/internals";
import { type Clock, type Logger, messageOf, type World } from "@samsa/env";
import { RegistryApi, RegistryError, type RegistryOptions, resolveRegistryOptions } from "@samsa/registry/api";
import type { SchemaSource } from "@samsa/registry/schemas";
import { SchemaStore, type StoredSchema } from "@samsa/registry/values";

/** A schema's id, or its GUID. */
export type SchemaIdOrGuid = number | string;

/** The registry has not said whether a schema exists. */
export class RegistryUnavailable extends Error {
  override readonly name = "RegistryUnavailable";
}

/** Everything throws or rejects if the server has no registry. */
export interface SchemaRegistry {
  readonly isConfigured: boolean;
  /** Returns undefined if `get` needs no request. Retries for as long as the registry is unavailable. */
  load(key: SchemaIdOrGuid): Promise<unknown> | undefined;
  /** Throws the reason if the schema is not loaded. */
  get(key: SchemaIdOrGuid): StoredSchema;
  /** Rejects if there is no such schema, or with RegistryUnavailable. */
  fetch(key: SchemaIdOrGuid): Promise<StoredSchema>;
  /** Undefined if the subject does not exist. */
  latest(subject: string): Promise<StoredSchema | undefined>;
  /** The newest versions, the oldest of them first. Empty if the subject does not exist. */
  versions(subject: string): Promise<readonly StoredSchema[]>;
  /** Rejects if the registry refuses the schema. */
  register(subject: string, source: SchemaSource): Promise<void>;
  /** Whether there is a schema with this subject and this id, as far as they are given. */
  has(subject: string | undefined, id: number | undefined): Promise<boolean>;
  /** Includes deleted subjects. Empty if there is no such schema. */
  subjectsOf(id: number): Promise<readonly string[]>;
  delete(subject: string): Promise<void>;
}

/** How long `fetch` waits after the timeout for the last request, whose error has the reason. */
const lastRequestMs = 10_000;
/** Each version needs a request. */
const versionsMax = 100;

export class RemoteRegistry implements SchemaRegistry {
  /** Undefined if this server has no registry. Its streams and tables are known all the same. */
  readonly #client: { readonly api: RegistryApi; readonly store: SchemaStore } | undefined;
  readonly #clock: Clock;

  constructor(
    options: RegistryOptions | undefined,
    { world, logger }: { readonly world: World; readonly logger: Logger },
  ) {
    this.#clock = world.clock;
    if (options === undefined) return;
    const log = loggerFromOptions({ logger });
    const api = new RegistryApi(world, log, resolveRegistryOptions(options));
    this.#client = { api, store: new SchemaStore(api, world.clock) };
  }

  get isConfigured(): boolean {
    return this.#client !== undefined;
  }

  load(key: SchemaIdOrGuid): Promise<unknown> | undefined {
    return this.#connected().store.load(key);
  }

  get(key: SchemaIdOrGuid): StoredSchema {
    return this.#connected().store.get(key);
  }

  async fetch(key: SchemaIdOrGuid): Promise<StoredSchema> {
    const { api, store } = this.#connected();
    const loading = store.load(key, { forMs: api.timeoutMs });
    if (loading === undefined) return store.get(key);
    // A query may have started the request, which then has no timeout.
    await new Promise<void>((resolve, reject) => {
      const timer = this.#clock.setTimer(api.timeoutMs + lastRequestMs, () =>
        reject(new Error("the schema registry does not respond")),
      );
      void loading.then(resolve, reject).finally(() => timer.cancel());
    }).catch((cause: unknown) => throwUnavailable(key, cause));
    return store.get(key);
  }

  async latest(subject: string): Promise<StoredSchema | undefined> {
    const { api, store } = this.#connected();
    return store.version(subject, "latest", { forMs: api.timeoutMs }).catch(ignoreMissing);
  }

  async versions(subject: string): Promise<readonly StoredSchema[]> {
    const { api, store } = this.#connected();
    const numbers = await this.#request("GET", `${pathOf(subject)}/versions`).catch(ignoreMissing);
    const versions: StoredSchema[] = [];
    for (const number of ((numbers ?? []) as readonly number[]).slice(-versionsMax))
      versions.push(await store.version(subject, number, { forMs: api.timeoutMs }));
    return versions;
  }

  async register(subject: string, { schema, schemaType, references }: SchemaSource): Promise<void> {
    const body = { schema, ...(schemaType !== "AVRO" && { schemaType }), ...(references.length > 0 && { references }) };
    await this.#request("POST", `${pathOf(subject)}/versions`, body);
  }

  async has(subject: string | undefined, id: number | undefined): Promise<boolean> {
    const path = `${id === undefined ? pathOf(subject ?? "") : `/schemas/ids/${id}`}/versions`;
    const found = await this.#request("GET", path).catch(ignoreMissing);
    const versions = found as readonly { readonly subject?: string }[] | undefined;
    if (versions === undefined) return false;
    return id === undefined || subject === undefined || versions.some((each) => each.subject === subject);
  }

  async subjectsOf(id: number): Promise<readonly string[]> {
    const subjects = await this.#request("GET", `/schemas/ids/${id}/subjects?deleted=true`)
      .catch(ignoreMissing)
      .catch((cause: unknown) => throwUnavailable(id, cause));
    return (subjects ?? []) as readonly string[];
  }

  async delete(subject: string): Promise<void> {
    await this.#request("DELETE", pathOf(subject)).catch(ignoreMissing);
  }

  async #request(method: "GET" | "POST" | "DELETE", path: string, body?: object): Promise<unknown> {
    const { api } = this.#connected();
    return api.request(method, path, { forMs: api.timeoutMs }, body);
  }

  #connected(): { readonly api: RegistryApi; readonly store: SchemaStore } {
    if (this.#client !== undefined) return this.#client;
    throw new Error("This server has no schema registry. Start it with --registry.");
  }
}

function throwUnavailable(key: SchemaIdOrGuid, cause: unknown): never {
  throw new RegistryUnavailable(`The schema ${key} cannot be fetched: ${messageOf(cause)}`, { cause });
}

function ignoreMissing(error: unknown): undefined {
  if (RegistryError.is(error) && (error.code === 404 || Math.floor(error.code / 100) === 404)) return undefined;
  throw error;
}

function pathOf(subject: string): string {
  return `/subjects/${encodeURIComponent(subject)}`;
}
