/**
 * The requests to a registry. Temporary errors are retried, with the next server if there are several: lost
 * connections, overload, and servers that are about to elect a leader.
 */

import { describeTlsError } from "@samsa/client/internals";
import {
  Backoff,
  type HttpConnectionPool,
  type HttpResponse,
  type Logger,
  messageOf,
  sleep,
  type World,
} from "@samsa/env";
import { parseRoundedJson } from "@samsa/values";
import { RegistryError } from "./registry-error.ts";
import type { RegistryClientSettings } from "./registry-options.ts";

export interface RetryOptions {
  /** How long temporary errors are retried. Each server gets at least one request. */
  readonly forMs: number;
  /** The timeout of a single request; 10 seconds by default. */
  readonly requestMs?: number;
  /** Whether the process may end during the pauses between retries, because no reader may be left by then. */
  readonly isInBackground?: boolean;
}

type Method = "GET" | "POST" | "PUT" | "DELETE";

interface RegistryRequest {
  readonly method: Method;
  readonly path: string;
  readonly body: object | undefined;
  readonly retry: RetryOptions;
}

const mediaType = "application/vnd.schemaregistry.v1+json";
const defaultRequestMs = 10_000;
/** Many times the largest schema. */
const responseBytesMax = 16 * 1024 * 1024;
const backoffRangeMs = { min: 100, max: 10_000 };
const retriableStatuses = new Set([408, 429, 500, 502, 503, 504]);

export class RegistryApi {
  readonly #world: World;
  readonly logger: Logger;
  readonly #settings: RegistryClientSettings;
  /** Idle connections are closed before a server closes them, which some do after 5 s. */
  readonly #pool: HttpConnectionPool = { connectionsMax: 64, idleMsMax: 4000 };
  /** The index of the server that responded last. */
  #serverIndex = 0;
  #isWarned = false;

  constructor(world: World, logger: Logger, settings: RegistryClientSettings) {
    this.#world = world;
    this.logger = logger;
    this.#settings = settings;
  }

  get timeoutMs(): number {
    return this.#settings.timeoutMs;
  }

  /**
   * `path` begins with a slash, and its parts are encoded. Rejects with RegistryError if the registry refuses the
   * request, and with the last error after the timeout.
   */
  async request(method: Method, path: string, retry: RetryOptions, body?: object): Promise<unknown> {
    const { clock } = this.#world;
    const endMs = clock.monotonicMs() + retry.forMs;
    const backoff = new Backoff(this.#world, backoffRangeMs);
    for (let tries = 1; ; tries++) {
      const url = this.#settings.urls[this.#serverIndex % this.#settings.urls.length] as URL;
      try {
        const response = this.#read(url, await this.#requestOnce(url, { method, path, body, retry }));
        this.#isWarned = false;
        return response;
      } catch (error) {
        if (RegistryError.is(error) && !retriableStatuses.has(statusOf(error))) throw error;
        backoff.failed();
        const isLast = clock.monotonicMs() + backoff.leftMs >= endMs;
        if (isLast && tries >= this.#settings.urls.length) throw error;
        this.#warn(error);
        this.#serverIndex++;
        const background = retry.isInBackground === true;
        await sleep(clock, backoff.leftMs, { background });
      }
    }
  }

  async #requestOnce(url: URL, { method, path, body, retry }: RegistryRequest): Promise<HttpResponse> {
    const { authorization, headers, tls } = this.#settings;
    const login = await authorization();
    try {
      return await this.#world.http.request({
        method,
        url: new URL(`${url.href.replace(/\/$/, "")}${path}`),
        headers: {
          accept: `${mediaType}, application/json`,
          ...(body === undefined ? {} : { "content-type": mediaType }),
          ...(login === undefined ? {} : { authorization: login }),
          ...headers,
        },
        body: body === undefined ? undefined : JSON.stringify(body),
        tls,
        pool: this.#pool,
        timeoutMs: retry.requestMs ?? defaultRequestMs,
        responseBytesMax,
      });
    } catch (error) {
      const code = url.protocol === "https:" && Error.isError(error) && "code" in error ? String(error.code) : "";
      const reason = describeTlsError(code, url.host) ?? messageOf(error);
      throw new Error(`the schema registry at ${url.origin} does not respond: ${reason}`, { cause: error });
    }
  }

  #read(url: URL, { status, body }: HttpResponse): unknown {
    let response: unknown;
    try {
      response = parseRoundedJson(body.toString("utf8"));
    } catch {
      response = undefined;
    }
    if (status >= 200 && status < 300 && response !== undefined) return response;
    const { error_code: code, message } = (response ?? {}) as {
      readonly error_code?: unknown;
      readonly message?: unknown;
    };
    if (typeof message !== "string")
      throw new RegistryError(
        status,
        `${url.href} is not a schema registry, or a proxy responded instead (status ${status})`,
      );
    throw new RegistryError(
      typeof code === "number" ? code : status,
      `the schema registry rejected the request: ${message}`,
    );
  }

  /** Logs only the first failure until the registry responds again. */
  #warn(error: unknown): void {
    if (this.#isWarned) return;
    this.#isWarned = true;
    this.logger.warn(`${messageOf(error)}. The request is retried`);
  }
}

/** The registry's codes begin with the status. */
function statusOf({ code }: RegistryError): number {
  return code >= 1000 ? Math.floor(code / 100) : code;
}
