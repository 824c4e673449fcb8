/**
 * The interface through which the HTTP server, PostgreSQL's protocol and the prompt use SQL. `execute` and `query` take
 * a whole text, as the HTTP API does. `prepare` takes one statement with parameters, as a driver does.
 */

import type { ProblemSource } from "@samsa/health/problems";
import type { SqlType } from "../../common/values/sql-type.ts";
import type { Row } from "../../common/values/sql-value.ts";
import type { SystemConnection } from "../../engine/system-catalog/system-functions.ts";
import type { LiveSource } from "../../live-client/protocol.ts";
import type { LiveQueryReport, LiveStatement } from "../live-server/statistics/report.ts";
import type { ResultRow } from "../reads/result-row.ts";
import type { ApplyEvent } from "./apply/changes.ts";
import type { Entity } from "./entities.ts";

/** The state that SET and DEFINE change. */
export interface Session {
  /** For example `auto.offset.reset` → `earliest`. */
  readonly properties: Map<string, string>;
  /** The values of `${name}`. */
  readonly variables: Map<string, string>;
  /** The properties that RESET restores, such as those with which a driver has connected. */
  readonly defaults?: ReadonlyMap<string, string>;
  /** The number by which a driver cancels the statements of its connection. */
  processId?: number;
  /** Lists the open cursors of the connection, for `pg_cursors`. */
  readonly cursors?: SystemConnection["cursors"];
  /** Its creator ends it with `endSession`, so a transaction can outlast a call of `execute`. */
  readonly isKept?: true;
  /**
   * Set while the open transaction is that of a text without BEGIN, which has no further change. A SELECT of a view
   * then commits it first, because a view has only committed rows.
   */
  hasOnlyReadsLeft?: boolean;
}

export interface SqlEngine extends AsyncDisposable {
  readonly serviceId: string;
  readonly clusterId: string;
  /**
   * Executes all statements but SELECT and PRINT in order, and returns a result for each. Rejects with an SqlError or a
   * StatementFailed. In the dialect `postgresql` the text is one transaction; in the others, the statements before the
   * failed one stay in effect.
   */
  execute(text: string, session: Session, onChange?: StatementChangeListener): Promise<readonly Entity[]>;
  /** Runs one SELECT or PRINT until it ends or `signal` aborts it. Rejects with an SqlError if it is invalid. */
  query(text: string, session: Session, options: { readonly signal: AbortSignal }): Promise<QueryResult | PrintResult>;
  /** Plans one statement of the dialect `postgresql`, which can have parameters. Missing types are inferred. */
  prepare?(
    text: string,
    session: Session,
    parameterTypes?: readonly (SqlType | undefined)[],
  ): Promise<PreparedStatement>;
  /** Resolves when a view or a sink has everything that was committed before the call, or with the reasons for doubt. */
  wait?(name: string, limits: WaitLimits): Promise<readonly string[]>;
  /** Live queries. `ended` aborts when the engine closes. */
  readonly live?: LiveSource & {
    readonly ended: AbortSignal;
    readonly reports: { statements(): Promise<LiveStatement[]>; queries(): Promise<LiveQueryReport> };
  };
  /** Makes the service equal to the CREATE statements of the text, and waits for the views. */
  apply?(text: string, session: Session, request: ApplyRequest): AsyncIterable<ApplyEvent>;
  /** Ends a query that `query` has started. Returns false if there is none with that id. */
  closeQuery(queryId: string): boolean;
  /** The problems of the persistent queries on this server. */
  readonly problems?: ProblemSource;
  /** For inserting many rows into a stream or table. Rejects if it does not exist or is read-only. */
  inserter(target: string): Promise<RowInserter>;
  /** Resolves when this server has replayed the statement log up to that statement. */
  caughtUp(commandSequenceNumber: number): Promise<void>;
}

export interface WaitLimits {
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

export interface PreparedStatement {
  readonly parameterTypes: readonly SqlType[];
  /** The zone of the database whose tables are read. It applies to the parameters of a session without a zone. */
  readonly databaseZone?: string | undefined;
  /** Undefined if it returns no rows. Names can repeat. */
  readonly columns: readonly QueryResultColumn[] | undefined;
  /** Set for a SELECT. */
  readonly sources?: readonly unknown[];
  /** True if a failure of a later statement of its text must undo it. */
  readonly needsTransaction?: boolean;
  /** Set for COPY. Each row of an export has one value: a piece of its data, as text or bytes. */
  readonly copy?: CopyDescription;
  /** True if it can be used in place of preparing its text again. */
  readonly isCurrent?: boolean;
  /** Rejects if a run would find other columns. Returns undefined if nothing has changed. */
  revalidate?(values: Row): Promise<unknown> | undefined;
  run(values: Row, options: StatementRunOptions): StatementRun;
  /**
   * Set for a SELECT. Like `run`, but it reads all rows before its first batch, so they outlast the transaction. The
   * account counts their bytes until the run ends.
   */
  hold?(values: Row, options: StatementRunOptions, account: { bytes: number; readonly bytesMax: number }): StatementRun;
}

export interface CopyDescription {
  readonly direction: "in" | "out";
  readonly isBinary: boolean;
  readonly columnCount: number;
}

export interface StatementRunOptions {
  /** The data of COPY FROM. It must throw, and not end, if it is incomplete. */
  readonly input?: AsyncIterable<Uint8Array> | undefined;
  /** The run rejects with its reason. */
  readonly signal: AbortSignal;
  readonly onNotice?: ((message: string) => void) | undefined;
  readonly onChange?: StatementChangeListener | undefined;
}

/** Yields batches of rows, and returns PostgreSQL's command tag, such as `SELECT 3`. */
export type StatementRun = AsyncGenerator<readonly Row[], string, undefined>;

export interface QueryResult {
  readonly type: "rows";
  readonly queryId: string;
  /** A push query runs until it is closed; a pull query ends by itself. */
  readonly kind: "push" | "pull";
  readonly columns: readonly QueryResultColumn[];
  /** The types of the columns in the dialect `postgresql`, such as `jsonb`. */
  readonly postgresqlTypes?: readonly string[] | undefined;
  /** The rows are changes of a table, not events of a stream. */
  readonly isTable: boolean;
  /** The number of rows after which the query ends. */
  readonly limit?: number | undefined;
  readonly rows: AsyncIterable<ResultRow>;
  readonly problems?: QueryProcessingErrors;
}

/** The records that a query has skipped, and the values that became NULL because of an error. */
export interface QueryProcessingErrors {
  readonly count: number;
  /** Their number and the last reasons so far; undefined if there were none. */
  readonly summary: string | undefined;
  /** Calls `listener` as they occur, at most once a minute for each operation of the query. */
  listen(listener: (warning: string) => void): void;
}

export interface QueryResultColumn {
  readonly name: string;
  readonly type: SqlType;
  /** A column of the row's key, or of its window. */
  readonly isKey: boolean;
}

export interface PrintResult {
  readonly type: "lines";
  readonly queryId: string;
  readonly lines: AsyncIterable<string>;
}

export interface RowInserter {
  /**
   * `row` has the values by column name, as returned by `JSON.parse`. Numbers may be texts or exact numbers, to
   * keep all digits. Resolves when the row is stored.
   */
  insert(row: Readonly<Record<string, unknown>>): Promise<void>;
}

/** A statement that has changed a stream, a table, a type or a query, or has failed to. */
export interface StatementChange {
  /** Such as `stream/ORDERS/drop`. */
  readonly commandId: string;
  readonly statementText: string;
  readonly hasFailed: boolean;
}

export type StatementChangeListener = (change: StatementChange) => void;

export interface ApplyRequest {
  readonly dryRun: boolean;
  readonly drop: boolean;
  readonly signal: AbortSignal;
  readonly onChange?: StatementChangeListener | undefined;
}
