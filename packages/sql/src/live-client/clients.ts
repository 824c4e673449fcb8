/** The two clients: that of a SQL server sends SQL, and that of a handler sends names. */
import type { LiveHandler } from "./handler.ts";
import { HttpSource, type PostRequest } from "./http-source.ts";
import { createLiveQuery, type LiveQuery, type ReadOptions } from "./live-query.ts";
import { realTimers } from "./protocol.ts";
import { SharedQueries } from "./shared-queries.ts";
import { sqlTextOf } from "./values.ts";

/** A value in a query. It never becomes SQL. An array is an ARRAY, or a list after IN. */
export type QueryValue = string | number | bigint | boolean | null | Date | Uint8Array | readonly QueryValue[];

/** The options of `connectLive`. */
export interface ConnectOptions {
  /** The address. Of several, the next one is used when one fails. */
  readonly url: string | readonly string[];
  /** Returns the headers of each request, such as a current token. There are none by default. */
  readonly headers?: () => Record<string, string> | Promise<Record<string, string>>;
  /** Sends the requests. It is the global `fetch` by default. */
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

/** The options of `connectSql`. */
export interface ConnectSqlOptions extends ConnectOptions {
  /** A user of the cluster. By default there is no login. */
  readonly username?: string | undefined;
  /** That user's password. It is empty by default. */
  readonly password?: string | undefined;
}

/** Reads from a SQL server, in the dialect `postgresql`. */
export interface SqlClient {
  /** Returns a query of one view, with columns, conditions, an order and a limit. */
  live<Row = Record<string, unknown>>(pieces: TemplateStringsArray, ...values: QueryValue[]): LiveQuery<Row>;
  /** Returns the rows of any SELECT. */
  all<Row = Record<string, unknown>>(pieces: TemplateStringsArray, ...values: QueryValue[]): Promise<Row[]>;
  /** Returns the first row; undefined if there is none. */
  one<Row = Record<string, unknown>>(pieces: TemplateStringsArray, ...values: QueryValue[]): Promise<Row | undefined>;
  /** Returns the same client with these options for `all` and `one`. */
  with(options: ReadOptions): SqlClient;
  /** Ends all subscriptions, and forgets their rows. */
  close(): void;
}

/** Reads the named queries of a handler. */
export interface LiveClient<Queries> {
  /** Returns a named query. Its input is sent as JSON. */
  query<Name extends keyof Queries & string>(
    name: Name,
    ...input: Queries[Name] extends (user: never, ...input: infer Input) => unknown ? Input : never
  ): Queries[Name] extends (...all: never) => infer Query ? NonNullable<Awaited<Query>> : never;
  /** Takes the rows from all subscribers, and loads them again. Call it after a login or a logout. */
  reset(): void;
  /** Ends all subscriptions, and forgets their rows. */
  close(): void;
}

/**
 * Returns a client of a SQL server. It connects with its first query, and runs no views itself.
 * @example
 * const db = connectSql({ url: "http://127.0.0.1:8088" });
 * db.live`SELECT * FROM order_totals WHERE customer = ${7}`.subscribe((rows) => console.log(rows));
 */
export function connectSql(options: ConnectSqlOptions): SqlClient {
  const urls = urlsOf(options).map((url) => `${url.replace(/\/$/, "")}/samsa/live`);
  const { username, password = "" } = options;
  const login = btoa(String.fromCharCode(...new TextEncoder().encode(`${username}:${password}`)));
  return sqlClientOf(connect(urls, options, username === undefined ? {} : { authorization: `Basic ${login}` }), {});
}

/** Returns a client of `createLiveHandler`. With `typeof handler` as its type argument, names and rows are checked. */
export function connectLive<
  Handler extends Pick<LiveHandler<unknown, never>, "queries"> = LiveHandler<
    Record<string, (user: never, input?: unknown) => LiveQuery<Record<string, unknown>>>
  >,
>(options: ConnectOptions): LiveClient<Handler["queries"]> {
  const queries = connect(urlsOf(options), options, {});
  return {
    query: (name, ...[input]) => createLiveQuery(queries, { name, input }) as never,
    reset: () => queries.reset(),
    close: () => queries.close(),
  };
}

function urlsOf(options: ConnectOptions): string[] {
  const urls = [options?.url].flat();
  if (urls.length > 0 && urls.every((url) => typeof url === "string")) return urls;
  throw new TypeError('The option "url" must be a string or a list of strings.');
}

function connect(urls: readonly string[], options: ConnectOptions, login: Record<string, string>): SharedQueries {
  const post: PostRequest = async (url, body, signal) => {
    const headers = { "content-type": "application/json", ...login, ...(await options.headers?.()) };
    return (options.fetch ?? fetch)(url, { method: "POST", cache: "no-store", headers, body, signal: signal ?? null });
  };
  return new SharedQueries(new HttpSource(urls, post, realTimers, Math.random), realTimers);
}

function sqlClientOf(queries: SharedQueries, options: ReadOptions): SqlClient {
  const live: SqlClient["live"] = (pieces, ...values) => createLiveQuery(queries, sqlTextOf(pieces, values));
  return {
    live,
    all: async (...template) => live<never>(...template).read(options),
    one: async (...template) => (await live<never>(...template).read(options))[0],
    with: (more) => sqlClientOf(queries, { ...options, ...more }),
    close: () => queries.close(),
  };
}
