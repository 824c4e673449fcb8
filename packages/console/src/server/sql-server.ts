/** The SQL server of a console, Samsa's or ksqlDB's. */
import { KafkaError } from "@samsa/client";
import type { ProblemSource } from "@samsa/health/problems";

/** A stream or a table. */
export interface SqlSource {
  readonly name: string;
  readonly kind: "stream" | "table";
  readonly topic: string;
  readonly columns: readonly { readonly name: string; readonly type: string }[];
}

/** The names that the editor completes. */
export interface SqlCompletionNames {
  readonly sources: readonly SqlSource[];
  readonly functions: readonly string[];
  readonly keywords: readonly string[];
  /** Whether the server has the dialect `postgresql`. */
  readonly hasPostgresql?: boolean;
}

export interface PersistentQuerySummary {
  readonly id: string;
  /** The materialized view that it computes, if any. */
  readonly view?: string | undefined;
  readonly statement: string;
  /** `RUNNING`, `PAUSED` or `ERROR`. */
  readonly state: string;
  readonly groupId: string;
  readonly inputTopics: readonly string[];
  readonly outputTopics: readonly string[];
  /** The lag of the tasks on this server; null if it has none. */
  readonly lag: number | null;
  /** It has everything that the original sources had committed at this time. */
  readonly completeMs?: number | undefined;
  /** Why the query has failed; null while it runs. */
  readonly failure: string | null;
  /** The most recent rows that it could not process, the newest first. */
  readonly rowErrors: readonly { readonly timestamp: number; readonly message: string }[];
}

export interface SqlStoredTable {
  readonly name: string;
  readonly topic: string;
  readonly set: string;
  /** The owner of its problems; undefined until its copy runs. */
  readonly queryId?: string | undefined;
  /** It has everything that the original sources had committed at this time. */
  readonly completeMs?: number | undefined;
}

/** A materialized view or a stored table. `DescribedView` of the SQL package explains the fields. */
export interface SqlView {
  readonly kind: "view" | "table";
  readonly name: string;
  readonly topic: string;
  readonly columns: readonly { readonly name: string; readonly type: string; readonly details: string }[];
  readonly queryId: string;
  readonly guarantee: string;
  readonly hasLiveQueries: boolean;
  readonly indexes: readonly string[];
  readonly problems: readonly { readonly code: string; readonly details: readonly string[] }[];
  readonly replacement?: string | undefined;
  readonly progress: readonly string[];
  readonly completeMs?: number | undefined;
  readonly silentConnectors: readonly string[];
  readonly liveQueryCount: number;
  readonly operators: readonly {
    readonly text: string;
    readonly inputs: readonly number[];
    readonly state?: { readonly keeps: string; readonly size: string } | undefined;
  }[];
}

/** `LiveQueryReport` of the SQL package explains the fields. */
export interface SqlLiveQueries {
  readonly queries: readonly SqlLiveStatement[];
  readonly missingServers: readonly { readonly server: string; readonly reason: string }[];
}

type Spread = { readonly median: number; readonly max: number } | null;
type Measurement = "firstResultMs" | "delayMs" | "sourceDelayMs" | "waitMs" | "runMs" | "rowsRead" | "rowsReturned";

interface SqlLiveStatement {
  readonly text: string;
  readonly kind: "rows" | "runs" | "unplanned";
  readonly subscribers: number;
  readonly runs: number;
  readonly runMs: number;
  readonly rowsRead: number;
  readonly load: number;
  readonly refusals: number;
  readonly advice: readonly string[];
  readonly names: readonly string[];
  readonly server: string | null;
  readonly state: "failed" | "loading" | "live" | "closed";
  readonly stateMs: number;
  readonly inputs: number;
  readonly temporaryViews: number;
  readonly temporaryViewBytes: number;
  readonly findings: readonly { readonly code: string; readonly message: string }[];
  readonly lastFailure: { readonly message: string; readonly agoMs: number } | null;
  readonly plan: readonly { readonly depth: number; readonly text: string; readonly isFullScan: boolean }[];
  readonly sources: readonly { readonly name: string; readonly behindMs: number | null; readonly rowsRead: Spread }[];
  readonly recent: Readonly<Record<Measurement, Spread>>;
}

/** The name under which SQL servers list the live queries of `followRows`. */
export const previewLabel = "a preview in Samsa's console";

export interface ViewRowsQuery {
  readonly view: string;
  readonly columns: readonly string[];
  readonly limit: number;
  readonly isLive: boolean;
}

/** The whole result with each value as text, or why it is not available now. */
export type SqlTextRows = { readonly rows: readonly (readonly (string | null)[])[] } | { readonly error: string };

export interface SqlRow {
  /** Each value as JSON, so that numbers keep their digits. */
  readonly values: readonly string[];
  /** Whether the row was deleted from a table. */
  readonly isDeletion: boolean;
}

export type SqlOutput =
  /** The result of a statement other than a query. */
  | { readonly kind: "text" | "warning"; readonly text: string }
  /** `isPush`: the query has no end. */
  | { readonly kind: "columns"; readonly names: readonly string[]; readonly isPush: boolean }
  | { readonly kind: "rows"; readonly rows: readonly SqlRow[] };

export interface SqlRunOptions {
  /** Whether push queries and new persistent queries start with the oldest record. */
  readonly fromBeginning: boolean;
  /** The value of `samsa.sql.dialect`; `auto` by default. */
  readonly dialect?: string | undefined;
  /** Refuses statements that change something. */
  readonly isReadOnly: boolean;
  readonly signal: AbortSignal;
}

/** Its functions have the user's permissions, and reject with an error for the user. */
export interface SqlServer {
  /** The URL for the commands on the page, without a login. */
  readonly address: string;
  readonly problems?: ProblemSource;
  names(): Promise<SqlCompletionNames>;
  queries(): Promise<readonly PersistentQuerySummary[]>;
  storedTables(): Promise<readonly SqlStoredTable[]>;
  view(name: string): Promise<SqlView>;
  /** The costliest comes first. */
  liveQueries(): Promise<SqlLiveQueries>;
  /** Passes on each result until the signal aborts; without `isLive`, only the first one. */
  followRows(query: ViewRowsQuery, listener: (result: SqlTextRows) => void, signal: AbortSignal): Promise<void>;
  /** Runs the statements in order, until one fails. */
  run(statements: string, options: SqlRunOptions): AsyncIterable<SqlOutput>;
}

export function requireSqlServer({ sql }: { readonly sql?: SqlServer | undefined }): SqlServer {
  if (sql === undefined) throw new KafkaError("BAD_VALUE", "This console has no SQL server.");
  return sql;
}
