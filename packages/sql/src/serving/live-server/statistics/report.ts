/**
 * The types of what `GET /samsa/live/queries` and `GET /samsa/live/statements` return. Other users can read these
 * reports, so nothing in them has a query's values. A *run* is one execution of a live query's SELECT. A *temporary
 * view* replaces the runs of a query that reads too much, and keeps its result in memory.
 */
import type { ProblemCode } from "@samsa/health/problems";

/** The live queries of one server that differ only in their values. */
export interface LiveStatement {
  /** The query's text, with `?` for each value and literal, and without comments. */
  readonly text: string;
  /** A `rows` query takes the changed rows of one view. A `runs` query runs again when rows that it has read change. */
  readonly kind: "rows" | "runs";
  readonly subscribers: number;
  /** The number and memory of the temporary views that serve these queries. Each update of a view counts as a run. */
  readonly temporaryViews: number;
  readonly temporaryViewBytes: number;
  readonly runs: number;
  /** The averages of a run. The time is measured, and includes the waits for other servers. */
  readonly runMs: number;
  readonly rowsRead: number;
  /** The share of the server's time that its runs have taken in about the last minute. */
  readonly load: number;
  /** How often one of these queries has exceeded a limit. */
  readonly refusals: number;
  /** The CREATE INDEX statements after which the queries would read fewer rows. */
  readonly advice: readonly string[];
}

/** A statement with its measurements. Its `subscribers` include those that are loading or have failed. */
export interface MeasuredStatement extends Omit<LiveStatement, "kind"> {
  /** An `unplanned` statement is invalid, or cannot be live. */
  readonly kind: LiveStatement["kind"] | "unplanned";
  /** The names under which the application's handlers serve the statement. */
  readonly names: readonly string[];
  /** The state of the subscriber that is worst off. `closed` means that there is no subscriber. */
  readonly state: "failed" | "loading" | "live" | "closed";
  /** For how long the statement has had this state. */
  readonly stateMs: number;
  /** The subscribers in this state. */
  readonly stateSubscribers: number;
  /** How many different queries run for its subscribers. */
  readonly inputs: number;
  readonly lastFailure: { readonly message: string; readonly agoMs: number } | null;
  /** The plan of a run with many rows. It is empty before the first run. */
  readonly plan: readonly PlanStep[];
  readonly sources: readonly MeasuredSource[];
  /** The load of a query without runs counts as a run here. */
  readonly recent: Readonly<Record<Measurement, Spread | null>>;
}

/** A change's `delayMs` is its `sourceDelayMs`, its `waitMs` for a run, and that run's `runMs`. */
export type Measurement =
  "firstResultMs" | "delayMs" | "sourceDelayMs" | "waitMs" | "runMs" | "rowsRead" | "rowsReturned";

export interface Spread {
  readonly median: number;
  readonly max: number;
}

/** One node of a plan. The node's inputs follow it in the list, with the next depth. */
export interface PlanStep {
  readonly depth: number;
  readonly text: string;
  readonly isFullScan: boolean;
}

export interface SourceState {
  readonly name: string;
  /** Whether the source is imported from a database's table. */
  readonly isImported: boolean;
  /** How long ago the source was complete; null during its first read. */
  readonly behindMs: number | null;
  readonly warning: ProblemCode | null;
}

export interface MeasuredSource extends SourceState {
  readonly rowsRead: Spread | null;
  /** Whether the source has an index that the last run lacked. */
  readonly hasNewIndex: boolean;
}

/** Why a statement is slow. */
export interface Finding {
  readonly code:
    | "failed"
    | "loading"
    | "source-behind"
    | "missing-index"
    | "new-index"
    | "many-rows-read"
    | "temporary-view"
    | "large-result"
    | "slow-run"
    | "many-inputs"
    | "waiting";
  readonly message: string;
}

export interface ReportedStatement extends MeasuredStatement {
  /** The server's `host:port`; null if it has none. */
  readonly server: string | null;
  readonly findings: readonly Finding[];
}

/** The live queries of all servers of a service. */
export interface LiveQueryReport {
  /** The costliest comes first. */
  readonly queries: readonly ReportedStatement[];
  /** The servers whose queries are missing. */
  readonly missingServers: readonly { readonly server: string; readonly reason: string }[];
}
