/** The two clients: that of a SQL server sends SQL, and that of a handler sends names. */
import { Endpoint, type PostRequest } from "./endpoint.ts";
import type { LiveHandler } from "./handler.ts";
import { HandlerSource } from "./handler-source.ts";
import { HttpSource } from "./http-source.ts";
import { type CaughtUpOptions, createLiveQuery, type LiveQuery, type ReadOptions } from "./live-query.ts";
import { realTimers } from "./protocol.ts";
import { SharedQueries } from "./shared-queries.ts";
import { createSqlQuery } from "./sql-query.ts";
import type { BuiltQuery, QueryValue, SqlFragment } from "./sql-text.ts";
import { namedText, requireValuesOption } from "./values.ts";

/** The options of both clients. */
export interface ConnectOptions {
  /** The address. Of several, the next one is used when one fails. */
  readonly url: string | readonly string[];
  /** Returns the headers of each request, such as a current token. There are none by default. */
  readonly headers?: () => Record<string, string> | Promise<Record<string, string>>;
  /** Sends the requests. It is the global `fetch` by default. */
  readonly fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

/** The options of `connectLive`. */
export interface ConnectLiveOptions extends ConnectOptions {
  /** Changes all queries at once, so that they show the same moment of the data. False by default. */
  readonly together?: boolean | undefined;
  /** Always uses long polling. By default the client changes to it when a proxy buffers the stream. */
  readonly poll?: boolean | undefined;
  /** Is called when the handler begins to refuse the login, as after it has expired. By default nothing is called. */
  readonly onDenied?: (() => void) | undefined;
}

/** The options of `connectSql`. */
export interface ConnectSqlOptions extends ConnectOptions {
  /** A user of the cluster. By default there is no login. */
  readonly username?: string | undefined;
  /** That user's password. It is empty by default. */
  readonly password?: string | undefined;
  /** It has no effect, because values are always exact. There is none by default. */
  readonly values?: "exact" | undefined;
}

/** The options of `SqlClient.with`. */
export interface SqlClientOptions extends ReadOptions {
  /** The time zone in which `live`, `all` and `one` compute, such as `Europe/Oslo`. UTC by default. */
  readonly timeZone?: string | undefined;
  /** It has no effect, because values are always exact. There is none by default. */
  readonly values?: "exact" | undefined;
}

/** Reads from a SQL server, in the dialect `postgresql`. */
export interface SqlClient {
  /** Returns a SELECT of Drizzle that stays current, with the type of its rows. */
  live<Result>(query: DrizzleQuery<Result>): LiveQuery<DrizzleRow<Result>>;
  /** Returns a SELECT that stays current. */
  live<Row = Record<string, unknown>>(
    query: TemplateStringsArray | BuiltQuery<Row>,
    ...values: (QueryValue | SqlFragment)[]
  ): LiveQuery<Row>;
  /** Returns the rows of a SELECT of Drizzle. */
  all<Result>(query: DrizzleQuery<Result>): Promise<DrizzleRow<Result>[]>;
  /** Returns the rows of any SELECT. */
  all<Row = Record<string, unknown>>(
    query: TemplateStringsArray | BuiltQuery<Row>,
    ...values: (QueryValue | SqlFragment)[]
  ): Promise<Row[]>;
  /** Returns the first row of a SELECT of Drizzle; undefined if there is none. */
  one<Result>(query: DrizzleQuery<Result>): Promise<DrizzleRow<Result> | undefined>;
  /** Returns the first row; undefined if there is none. */
  one<Row = Record<string, unknown>>(
    query: TemplateStringsArray | BuiltQuery<Row>,
    ...values: (QueryValue | SqlFragment)[]
  ): Promise<Row | undefined>;
  /**
   * Resolves when all subscribers have everything that was committed before the call. It leaves out queries that have
   * `failed`. Rejects with a `LiveError` if a query cannot catch up, or after 30 seconds.
   */
  caughtUp(options?: CaughtUpOptions): Promise<void>;
  /** Returns the same client with these options. Only `timeZone` also applies to `live`. */
  with(options: SqlClientOptions): SqlClient;
  /** Ends all subscriptions, and forgets their rows. */
  close(): void;
}

/** A select or a relational query of Drizzle, with the type of its result. */
export interface DrizzleQuery<Result> {
  /** Returns its SQL. */
  toSQL(): { readonly sql: string; readonly params: readonly unknown[] };
  /** Drizzle has its types here. */
  readonly _: { readonly result: Result };
}

/** The row of a Drizzle query with this result. That of `findFirst` is a row or undefined. */
export type DrizzleRow<Result> = Result extends readonly (infer Row)[] ? Row : NonNullable<Result>;

/** The same as `SqlClient`, whose values are always exact. */
export type ExactSqlClient = SqlClient;

/** Reads the named queries of a handler. */
export interface LiveClient<Queries> {
  /** Returns a named query. Its input is sent as JSON, which here also has dates, bigints, bytes and NaN. */
  query<Name extends keyof Queries & string>(
    name: Name,
    ...input: Queries[Name] extends (user: never, ...input: infer Input) => unknown ? Input : never
  ): Queries[Name] extends (...all: never) => infer Query ? NonNullable<Awaited<Query>> : never;
  /**
   * Resolves when all subscribers have everything that was committed before the call. It leaves out queries that have
   * `failed`. Rejects with a `LiveError` if a query cannot catch up, or after 30 seconds.
   */
  caughtUp(options?: CaughtUpOptions): Promise<void>;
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
  const post = postOf(options, username === undefined ? {} : { authorization: `Basic ${login}` });
  const source = new HttpSource(urls, post, realTimers, Math.random);
  return sqlClientOf(new SharedQueries(source, realTimers), { values: options.values });
}

/** Returns a client of `createLiveHandler`. With `typeof handler` as its type argument, names and rows are checked. */
export function connectLive<
  Handler extends Pick<LiveHandler<unknown, never>, "queries"> = LiveHandler<
    Record<string, (user: never, input?: unknown) => LiveQuery<Record<string, unknown>>>
  >,
>(options: ConnectLiveOptions): LiveClient<Handler["queries"]> {
  const source = new HandlerSource(new Endpoint(urlsOf(options), postOf(options, {})), options);
  const queries = new SharedQueries(source, realTimers, options.together);
  return {
    query: (name, ...[input]) => createLiveQuery(queries, namedText(name, input)) as never,
    caughtUp: (wait) => queries.caughtUp(queries.active.keys(), wait?.signal),
    reset: () => queries.reset(),
    close: () => queries.close(),
  };
}

function urlsOf(options: ConnectOptions): string[] {
  const urls = [options?.url].flat();
  if (urls.length > 0 && urls.every((url) => typeof url === "string")) return urls;
  throw new TypeError('The option "url" must be a string or a list of strings.');
}

function postOf(options: ConnectOptions, login: Record<string, string>): PostRequest {
  return async (url, body, signal) => {
    const headers = { "content-type": "application/json", ...login, ...(await options.headers?.()) };
    return (options.fetch ?? fetch)(url, { method: "POST", cache: "no-store", headers, body, signal: signal ?? null });
  };
}

function sqlClientOf(queries: SharedQueries, options: SqlClientOptions): SqlClient {
  requireValuesOption(options.values);
  const live = (query: unknown, ...values: unknown[]): LiveQuery<never> =>
    createSqlQuery(queries, query, values, options.timeZone);
  const all = async (query: unknown, ...values: unknown[]): Promise<never[]> => live(query, ...values).read(options);
  return {
    live,
    all,
    one: async (query: unknown, ...values: unknown[]) => (await all(query, ...values))[0],
    caughtUp: (wait) => queries.caughtUp(queries.active.keys(), wait?.signal),
    with: (more) => sqlClientOf(queries, { ...options, ...more }),
    close: () => queries.close(),
  };
}
