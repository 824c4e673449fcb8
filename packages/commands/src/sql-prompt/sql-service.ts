/** A client for the HTTP API of SQL servers, Samsa's or ksqlDB's: one statement per request, with streamed rows. */

import {
  createRealWorld,
  type HttpStreamRequest,
  type HttpStreamResponse,
  readHttpResponse,
  silentLogger,
} from "@samsa/env";
import type { ApplyEvent } from "@samsa/sql";
import { parseExactJson, printUnquotedJson } from "@samsa/values";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { acceptsLogin, authorizationHeader, type ServerAccess, serverTlsOptions } from "./server-request.ts";

/** The part of a session that is sent with each statement. */
export interface SqlSessionState {
  readonly properties: ReadonlyMap<string, string>;
  readonly variables: ReadonlyMap<string, string>;
  /** The last statement of this session that changed the server's state: it is executed before the next one. */
  readonly commandSequenceNumber: number;
  /** The id of the server's session that has the open transaction. */
  readonly samsaSession?: string | undefined;
  /** The transaction is that of a text without BEGIN, which has no further change. */
  readonly hasOnlyReadsLeft?: true | undefined;
}

/** `properties` is undefined if the session has expired. */
interface CheckedSession {
  readonly isInTransaction: boolean;
  readonly properties: ReadonlyMap<string, string> | undefined;
}

export const postgresqlSession: SqlSessionState = {
  properties: new Map([["samsa.sql.dialect", "postgresql"]]),
  variables: new Map(),
  commandSequenceNumber: -1,
};

type CopyEvent = { readonly warning: string } | { readonly data: Buffer } | { readonly tag: string };

/** The maximum length of a complete response, or of one row of a streamed one. */
const partLengthMax = 64 * 1024 * 1024;
const queryPath = "query?warnings=true&heartbeats=true";
const greetingTimeoutMs = 10_000;
const tokenCheckIntervalMs = 2000;

export class SqlRestClient {
  readonly #http = createRealWorld({ logger: silentLogger }).http;
  readonly #url: URL;
  readonly #access: ServerAccess;
  readonly #headers: Readonly<Record<string, string>>;

  /** `localhost:8088` is sufficient. Throws `StartError` if the address is invalid. */
  constructor(address: string, access: ServerAccess = {}, headers: Readonly<Record<string, string>> = {}) {
    const written = /^https?:\/\//i.test(address) ? address : `http://${address}`;
    const url = URL.parse(written);
    if (url === null)
      throw new StartError(`${address} is not a valid address of a SQL server, such as http://localhost:8088.`);
    this.#url = url;
    this.#access = access;
    this.#headers = headers;
  }

  /** The server's URL without credentials. */
  get address(): string {
    return this.#url.origin;
  }

  /** Returns the server's version and service id, and checks the connection and the login. */
  async fetchInfo(): Promise<{ readonly version: string; readonly serviceId: string }> {
    const signal = AbortSignal.timeout(greetingTimeoutMs);
    const info = getJsonField(await this.#requestJson("info", undefined, signal), "KsqlServerInfo");
    if (info === undefined) throw new StartError(`${this.address} responds, but is not a SQL server.`);
    // The request above needs no login, so this one checks it.
    await this.checkProperty("auto.offset.reset", signal);
    return { version: String(getJsonField(info, "version")), serviceId: String(getJsonField(info, "ksqlServiceId")) };
  }

  /** Rejects if the property cannot be set. */
  async checkProperty(name: string, signal: AbortSignal): Promise<void> {
    await this.#requestJson(`is_valid_property/${encodeURIComponent(name)}`, undefined, signal);
  }

  /** ksqlDB lacks the dialect. Rejects if the server cannot be used at all. */
  async hasPostgresqlDialect(): Promise<boolean> {
    const body = JSON.stringify({ ksql: "SET 'samsa.sql.dialect' = 'postgresql';" });
    const response = await this.#request("ksql", body, AbortSignal.timeout(greetingTimeoutMs));
    return this.#contentOf(response).then(
      (entities) => Array.isArray(entities) && entities.length > 0,
      (error: unknown) => (response.status === 400 ? false : Promise.reject(error)),
    );
  }

  /** Runs any statements other than SELECT and PRINT, and returns their results. */
  async execute(ksql: string, state: SqlSessionState, signal: AbortSignal): Promise<readonly unknown[]> {
    const response = await this.#requestJson("ksql", bodyOf(ksql, state), signal);
    return Array.isArray(response) ? response : [response];
  }

  /** Returns the id of a session that outlasts its requests. */
  async openSession(state: SqlSessionState, signal: AbortSignal): Promise<string> {
    const response = await this.#request("samsa/session", bodyOf("", state), signal);
    const opened = await this.#contentOf(response).catch((error: unknown) => {
      if (response.status !== 404) throw error;
      throw new StartError(`${this.address} has no transactions for a prompt. Upgrade that server.`);
    });
    return String(getJsonField(opened, "samsaSession"));
  }

  /** Renews the session while it has a transaction, and else ends it. */
  async checkSession(samsaSession: string): Promise<CheckedSession> {
    const signal = AbortSignal.timeout(greetingTimeoutMs);
    const checked = await this.#requestJson("samsa/session/check", JSON.stringify({ samsaSession }), signal);
    const properties = getJsonField(checked, "properties") as Record<string, string> | undefined;
    return {
      isInTransaction: getJsonField(checked, "isInTransaction") === true,
      properties: properties && new Map(Object.entries(properties)),
    };
  }

  /** Resolves when a view or a sink has everything that was committed before the call, or with the reasons for doubt. */
  async wait(name: string, timeoutMs: number, stop?: AbortSignal): Promise<readonly string[]> {
    const timeout = AbortSignal.timeout(Math.min(timeoutMs + greetingTimeoutMs, 2 ** 31 - 1));
    const signal = stop === undefined ? timeout : AbortSignal.any([timeout, stop]);
    const response = await this.#requestJson("samsa/wait", JSON.stringify({ name, timeoutMs }), signal);
    const warnings = getJsonField(response, "warnings");
    return Array.isArray(warnings) ? warnings.map(String) : [];
  }

  /** Ends when the service equals the statements of the request. Errors name their `file`. */
  async *apply(request: object, file: string): AsyncGenerator<ApplyEvent> {
    const { signal } = new AbortController();
    for await (const lines of this.#lines("samsa/apply?heartbeats=true", JSON.stringify(request), signal, () => false))
      for (const event of lines.map(objectIn)) {
        const failure = getJsonField(event, "error");
        if (failure !== undefined) throw new StartError(`${file}: ${failure}`);
        if (getJsonField(event, "done")) return;
        if (event !== undefined) yield event as ApplyEvent;
      }
    throw new StartError(`${this.address} closed the connection. Apply ${file} again.`);
  }

  /** Runs a COPY. `input` is the data of a load. The last event has the command tag. */
  async *copy(
    ksql: string,
    input: AsyncIterable<Uint8Array> | undefined,
    state: SqlSessionState,
    signal: AbortSignal,
  ): AsyncGenerator<CopyEvent> {
    async function* body(): AsyncGenerator<Uint8Array> {
      yield Buffer.from(`${bodyOf(ksql, state)}\n`);
      yield* input ?? [];
    }
    const ending = new AbortController();
    const until = AbortSignal.any([signal, ending.signal]);
    try {
      for await (const lines of this.#lines("samsa/copy?heartbeats=true", body(), until, () => false))
        for (const event of lines.map(objectIn)) {
          const [error, warning, data, tag] = ["error", "warning", "data", "done"].map((name) =>
            getJsonField(event, name),
          );
          if (error !== undefined) throw new StartError(String(error));
          if (warning !== undefined) yield { warning: String(warning) };
          if (data !== undefined) yield { data: Buffer.from(String(data), "base64") };
          if (tag !== undefined) return yield { tag: String(tag) };
        }
    } finally {
      ending.abort();
    }
    throw new StartError(`${this.address} closed the connection before the end of COPY.`);
  }

  /** Sends a request of `samsa/live` with this client's login and certificates. */
  async postLive(request: string, signal: AbortSignal): Promise<Response> {
    const { status, headers, body } = await this.#request("samsa/live", request, signal);
    const init = {
      status,
      headers: Object.entries(headers).map(([name, value]): [string, string] => [name, String(value)]),
    };
    return new Response(status === 204 ? null : ReadableStream.from(body), init);
  }

  /** Returns undefined if the server lacks this report, as ksqlDB does. */
  async liveQueries(signal: AbortSignal): Promise<unknown> {
    const response = await this.#request("samsa/live/queries", undefined, signal);
    return this.#contentOf(response).catch((error: unknown) =>
      response.status === 404 ? undefined : Promise.reject(error),
    );
  }

  /** Runs a SELECT. Yields the header, the rows and possibly a final message, grouped as they arrive. */
  async *query(ksql: string, state: SqlSessionState, signal: AbortSignal): AsyncGenerator<readonly unknown[]> {
    // Some servers send the end of a row's line together with the next row, which may take long.
    const isWhole = (rest: string) => rest.endsWith("}") && objectIn(rest) !== undefined;
    for await (const lines of this.#lines(queryPath, bodyOf(ksql, state), signal, isWhole))
      yield lines.map(objectIn).filter((object) => object !== undefined);
  }

  /** Runs a PRINT and yields its lines. */
  async *print(ksql: string, state: SqlSessionState, signal: AbortSignal): AsyncGenerator<string> {
    for await (const lines of this.#lines(queryPath, bodyOf(ksql, state), signal, () => false))
      for (const line of lines) {
        // Later errors are sent as JSON; no other line begins with a brace.
        const failure = line.startsWith("{") ? getJsonField(objectIn(line), "message") : undefined;
        if (failure !== undefined) throw new StartError(printUnquotedJson(failure));
        if (line.trim() !== "") yield line;
      }
  }

  /** Ends when the signal is aborted. `isWhole`: whether an unfinished line already contains everything. */
  async *#lines(
    path: string,
    body: string | AsyncIterable<Uint8Array>,
    signal: AbortSignal,
    isWhole: (rest: string) => boolean,
  ): AsyncGenerator<readonly string[]> {
    const response = await this.#request(path, body, signal);
    if (response.status !== 200) await this.#contentOf(response);
    using _renewal = this.#sendRenewedTokens();
    const decoder = new TextDecoder();
    let rest = "";
    try {
      for await (const chunk of response.body) {
        const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
        rest = lines.pop() ?? "";
        if (isWhole(rest)) {
          lines.push(rest);
          rest = "";
        }
        yield lines;
        if (rest.length > partLengthMax) throw new StartError(`${this.address} sent a row that is too long.`);
      }
      yield [rest];
    } catch (error) {
      if (!signal.aborted) throw this.#explained(error);
    }
  }

  /** A query ends with its OAuth token, unless the server has seen a newer one of the same user. */
  #sendRenewedTokens(): Disposable | undefined {
    const { token } = this.#access;
    if (token === undefined) return undefined;
    let sent: string | undefined;
    const send = async (): Promise<void> => {
      const current = await token();
      if (current === sent) return;
      sent = current;
      if (!(await acceptsLogin(this.#url, this.#access, this.#headers).catch(() => false))) sent = undefined;
    };
    // If no attempt succeeds, the query reports the failure.
    return setInterval(() => void send().catch(() => {}), tokenCheckIntervalMs).unref();
  }

  async #requestJson(path: string, body: string | undefined, signal: AbortSignal): Promise<unknown> {
    return this.#contentOf(await this.#request(path, body, signal));
  }

  async #request(path: string, body: HttpStreamRequest["body"], signal: AbortSignal): Promise<HttpStreamResponse> {
    const url = new URL(path, `${this.#url.href.replace(/\/$/, "")}/`);
    const headers = {
      ...this.#headers,
      "content-type": "application/json",
      ...(await authorizationHeader(this.#access)),
    };
    const method = body === undefined ? "GET" : "POST";
    return this.#http
      .stream({ method, url, headers, body, signal, tls: serverTlsOptions(this.#access), pool: "process" })
      .catch((error: unknown) => Promise.reject(this.#explained(error)));
  }

  /** Returns the parsed body. Throws `StartError` with the server's message if the statement has failed. */
  async #contentOf(response: HttpStreamResponse): Promise<unknown> {
    const { body } = await readHttpResponse(response, partLengthMax).catch((error: NodeJS.ErrnoException) => {
      throw error.code === undefined ? new StartError(`${this.address}: ${error.message}.`) : this.#explained(error);
    });
    const written = body.toString();
    if (response.status === 401) {
      const hasLogin = this.#access.login !== undefined || this.#url.username !== "";
      if (hasLogin) throw new StartError(`${this.address} rejected the user name or password.`);
      if (this.#access.token !== undefined)
        throw new StartError(
          `${this.address} rejected the OAuth token. ${getJsonField(parsed(written), "message") ?? ""}`,
        );
      throw new StartError(`${this.address} requires a login: --user NAME.`);
    }
    const content = parsed(written);
    if (content === undefined) throw new StartError(`${this.address} responds, but is not a SQL server.`);
    if (response.status === 200) return content;
    const message = getJsonField(content, "message");
    throw new StartError(typeof message === "string" ? message : `${this.address} responded with ${written}`);
  }

  #explained(error: unknown): unknown {
    const { code, name, message } = error as NodeJS.ErrnoException;
    if (code === "ECONNREFUSED") {
      const start = `${commandLinePrefix()} sql server --bootstrap-server localhost:9092`;
      return new StartError(`No SQL server is listening at ${this.address}. To start one: ${start}`);
    }
    if (code === "ECONNRESET") return new StartError(`${this.address} closed the connection. Is it a SQL server?`);
    if (name === "TimeoutError") return new StartError(`${this.address} did not respond.`);
    return code === undefined ? error : new StartError(`${this.address} cannot be reached: ${message}`);
  }
}

function bodyOf(ksql: string, { properties, variables, commandSequenceNumber, ...kept }: SqlSessionState): string {
  return JSON.stringify({
    ksql,
    ...kept,
    streamsProperties: Object.fromEntries(properties),
    sessionVariables: Object.fromEntries(variables),
    ...(commandSequenceNumber < 0 ? {} : { commandSequenceNumber }),
  });
}

/** Parses the object in one line of a JSON array; undefined if there is none, or if it is incomplete. */
function objectIn(line: string): unknown {
  return parsed(line.slice(line.indexOf("{"), line.lastIndexOf("}") + 1));
}

function parsed(written: string): unknown {
  try {
    return parseExactJson(written);
  } catch {
    return undefined;
  }
}

export function getJsonField(value: unknown, name: string): unknown {
  return typeof value === "object" && value !== null && Object.hasOwn(value, name)
    ? (value as { readonly [name: string]: unknown })[name]
    : undefined;
}
