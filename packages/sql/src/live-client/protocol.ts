/**
 * The messages of live queries. A web page asks its application's *handler* for queries by name, and the handler sends
 * their SQL to a SQL server. A request is a POST of JSON. The response to `add` is a stream of server-sent events, each
 * a list of *frames*; docs/reference/live-queries.md#protocol has an example.
 *
 * A *fresh* result has everything that was committed before its request. A *frontier* is an advancing range of epochs
 * that unchanged results share. *Exact* JSON also has dates, bigints and bytes, as tagged strings.
 */
import type { EpochRange, ResultEpochs } from "./frontier.ts";

/** SQL for a SQL server: the pieces of a template, and the values between them. */
export interface SqlText {
  readonly sql: readonly string[];
  readonly values: readonly unknown[];
  /** UTC by default. */
  readonly timeZone?: string | undefined;
  /** Whose values the rows have: a template's by default, those of the driver `pg`, or of that driver inside Drizzle. */
  readonly exact?: "template" | "pg" | "drizzle" | undefined;
  /** Its name in a handler, for the console. Queries that differ only in it share their runs. */
  readonly label?: string | undefined;
}

/** A query of a handler. */
export interface NamedText {
  readonly name: string;
  readonly input?: unknown;
  /** The exact JSON of an input that has more than plain JSON. */
  readonly exact?: string | true;
}

export type QueryText = SqlText | NamedText;

/**
 * How the JSON of a value, or of each item of an array, becomes a JavaScript value. A `row` is a whole exact row. The
 * forms before `exact` only come from a handler that lacks exact values.
 */
export type ValueForm = "plain" | "float" | "instant" | "local" | "bytes" | "exact" | "row";

export type ResultColumn = readonly [name: string, form: ValueForm];

/** The view, or one that it reads, is not current. DESCRIBE has the reason. */
export type ViewWarning = "view-stale";

export interface ResultRows {
  readonly columns: readonly ResultColumn[];
  /** Each is the JSON of an array, so equal rows are `===`. */
  readonly rows: readonly string[];
  readonly warning?: ViewWarning | undefined;
}

export interface ResultProgress {
  /** The id of the view's topic. Only steps of the same one can be compared. */
  readonly view: string;
  readonly step: number;
  readonly completeMs: number;
}

/** Its `rows` and `columns` are the same arrays as long as they do not change. */
export type LiveResult = ResultRows & ResultProgress & ResultEpochs;

export interface Failure {
  readonly error: LiveError["code"];
  readonly message: string;
}

export type Update = LiveResult | Failure;

/** A query's results are fresh from this epoch on. It is null if any result will do. */
export type FreshEpoch = number | null | Failure;

/** The engine, or a connection to it. */
export interface LiveSource {
  /** It tries again after each failure, until the returned function is called. */
  follow(query: QueryText, listener: (update: Update) => void): () => void;
  read(query: QueryText, isFresh: boolean, signal: AbortSignal | undefined): Promise<ResultRows>;
  freshEpochs(queries: readonly QueryText[], signal: AbortSignal): Promise<readonly FreshEpoch[]>;
}

export interface AddedQuery {
  readonly id: number;
  readonly query: QueryText;
  /** The label travels beside the query, because queries that differ only in their labels share a run. */
  readonly label?: string | undefined;
  /** The `digestOf` the rows that the client has. They are not sent again. */
  readonly digest?: string | undefined;
  /** The `problemOf` the client's last update. */
  readonly notice?: string | undefined;
  /** Asks a handler for the frame `fresh`. */
  readonly fresh?: boolean | undefined;
}

/** The distinct rows of all results of a page. */
export interface KnownRows {
  /** One for each whole block of rows. */
  readonly hashes: string;
  readonly blockRows: number;
}

export interface FollowRequest {
  readonly add: readonly AddedQuery[];
  /** The client's open streams, each with the queries to remove. A server that has one of them adds to that. */
  readonly streams: Readonly<Record<string, readonly number[]>>;
  /** Asks a SQL server for the epochs of the results. */
  readonly epochs?: true | undefined;
  /** Asks a handler to send the results of one epoch in each event, from this epoch on. */
  readonly together?: number | undefined;
  /** Asks a handler to end the stream once it has sent a change. */
  readonly poll?: boolean | undefined;
  /** Asks a handler to end a poll once each query has had a frame, also without a change. */
  readonly short?: boolean | undefined;
  /** A handler does not send these rows again. */
  readonly known?: KnownRows | undefined;
}

export type LiveRequest =
  | FollowRequest
  | { readonly read: QueryText; readonly fresh: boolean }
  | { readonly freshEpochs: readonly QueryText[] };

/** A new row, or a run of the previous rows. */
export type RowEdit = readonly unknown[] | { readonly from: number; readonly count: number };

export type ResultFrame = ResultProgress & {
  readonly columns?: readonly ResultColumn[];
  readonly rows?: readonly RowEdit[];
  /** The `digestOf` the result, if its runs are those of the request's known rows. */
  readonly digest?: string;
  readonly warning?: ViewWarning;
  readonly epochs?: EpochRange | undefined;
  /** Its id in this stream. */
  readonly frontier?: number | undefined;
};

export type Frame =
  | ({ readonly id: number } & (ResultFrame | Failure))
  /** Moves a frontier. Without epochs, no result has it any more. */
  | { readonly frontier: number; readonly epochs?: EpochRange | undefined }
  /** Begins a stream in which the frame `fresh` follows. */
  | "waiting"
  /** The queries that have asked for it are fresh, unless there are failures. */
  | { readonly fresh: readonly Failure[] }
  /** Ends a stream whose client must log in again. */
  | "renew";

/** The part of `Clock` that also a page has. */
export interface Timers {
  setTimer(delayMs: number, callback: () => void): { cancel(): void };
  /** Only a server has it. */
  defer?(callback: () => void): void;
}

export const realTimers: Timers = {
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

export const heartbeatMs = 3000;

/** It has the id of a stream to which queries can be added. */
export const streamHeader = "samsa-stream";

/** They stop nginx and compressing middleware from holding events back. */
export const eventStreamHeaders: Readonly<Record<string, string>> = {
  "content-type": "text/event-stream",
  "cache-control": "no-store, no-transform",
  "x-accel-buffering": "no",
};

export const failureStatus = { invalid: 400, denied: 403, unavailable: 503 } as const;

/** Why a live query or a read has failed. */
export class LiveError extends Error {
  override readonly name = "LiveError";
  /** `invalid`: the query or its result is wrong. `denied`: the login or a permission is missing. `unavailable`: it may pass. */
  readonly code: "invalid" | "denied" | "unavailable";

  constructor(code: "invalid" | "denied" | "unavailable", message: string) {
    super(message);
    this.code = code;
  }
}

export function failureOf(error: unknown): Failure {
  const { name, code, message = String(error), cause } = Object(error) as Partial<LiveError>;
  if (name === "LiveError" && code !== undefined) return { error: code, message };
  // Node's `fetch` has its reason there.
  return { error: "unavailable", message: cause === undefined ? message : `${message}: ${failureOf(cause).message}` };
}

/** What a client shows beside the rows. */
export function problemOf(update: Update): string | undefined {
  return "error" in update ? update.message : update.warning;
}

/** Two multiplicative hashes of 32 bits. */
export function digestOf({ columns, rows }: ResultRows): string {
  let [low, high] = [1, 1];
  for (const text of [JSON.stringify(columns), ...rows])
    for (let at = 0; at < text.length; at++) {
      low = Math.imul(low ^ (low >>> 15) ^ text.charCodeAt(at), 0x9e3779b1);
      high = Math.imul(high ^ (high >>> 13) ^ text.charCodeAt(at), 0x85ebca6b);
    }
  return `${low}:${high}`;
}

export function haveSameItems(one: readonly unknown[], other: readonly unknown[]): boolean {
  return one === other || (one.length === other.length && one.every((item, index) => item === other[index]));
}

export function haveSameColumns(one: ResultRows | undefined, { columns }: ResultRows): one is ResultRows {
  return one?.columns === columns || JSON.stringify(one?.columns) === JSON.stringify(columns);
}
