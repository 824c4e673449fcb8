/**
 * The catalogue's description of a *persistent query*, which runs until it is terminated, and writes its result to a
 * stream, a table or a materialized view. Replacing a view adds a second query, its next *version*. That query first
 * builds its rows beside the current version, and then switches: the current version retires and hands over its topic.
 */

import type { PlannedQuery } from "../../language/ksqldb/plan/plan-select.ts";
import type { PlannedExpression } from "../../language/planning/plan-nodes.ts";
import type { StandardPlan } from "../../language/postgresql/plan-query.ts";
import { type SqlSemanticsVersion, syntaxOf } from "../../language/settings/statement-version.ts";
import type { DataSource, StatementAuthor } from "../../language/sources/source.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import type { Statement } from "../../language/statements/statement.ts";

export type StartOffsets = ReadonlyMap<string, readonly number[]>;

export interface PlannedView extends StandardPlan {
  /** The time of a row of each source whose watermark is for a column. */
  readonly eventTimes: ReadonlyMap<DataSource, PlannedExpression>;
  /** The query calls a function whose result would differ with `keepsFunctions`. */
  readonly hasCorrections?: boolean;
}

export const hasCorrections = (query: PersistentQuery | undefined): boolean =>
  query !== undefined && "relation" in query.plan && query.plan.hasCorrections === true;

/** A statement as a query or the log keeps it. */
export type StoredStatement = Pick<PersistentQuery, "statement" | "version">;

export const parseStoredStatement = (stored: StoredStatement): Statement | undefined =>
  parseStatements(stored.statement, syntaxOf(stored))[0];

/** The state of a view's next version. `view-versions.ts` has the transitions. */
export interface ViewReplacement {
  readonly stage: "building" | "switching";
  /** The view as it will be. */
  readonly target: DataSource;
  readonly allowsHistoryLoss: boolean;
  /** Why the version has failed, if it was too late to cancel it. */
  readonly failure?: string | undefined;
}

export interface ViewLineage {
  /** The queries that may have written the view's topic just before this one. */
  readonly predecessorIds: readonly string[];
  /** The query after which the progress topic is named. Sinks and tables keep reading that. */
  readonly progressQueryId: string;
}

/** The oldest records that a view has counted. */
export interface HistoryStart {
  readonly clusterId: string;
  /** By topic and partition. It lacks the topics that began at 0. */
  readonly offsets: Readonly<Record<string, readonly number[]>>;
}

export interface PersistentQuery {
  /** For example `CTAS_TURNOVER_5`. */
  readonly id: string;
  /** The statement as SQL, with all names fully qualified. */
  readonly statement: string;
  readonly plan: PlannedQuery | PlannedView;
  /** The stream or table that the query writes to. */
  readonly into: string;
  /** The streams and tables that the query reads. */
  readonly reads: readonly string[];
  /** What each replaced version of the query has read, the oldest first. Its stores may have rows of each. */
  readonly earlierSources?: readonly (readonly DataSource[])[];
  /** The timestamp of a result row; by default it is that of the input row. */
  readonly time?: PlannedExpression;
  /** The properties of the session that created the query. */
  readonly properties: ReadonlyMap<string, string>;
  /**
   * The end offsets of each source topic, by partition, when the query was created. The query starts there, even if it
   * starts much later. Undefined if it reads from the beginning.
   */
  readonly starts?: StartOffsets | undefined;
  /** Where the query starts without `starts`. Both stay as they are after CREATE OR REPLACE. */
  readonly offsetReset: "earliest" | "latest";
  /** The ids of the source topics when the query was created, by name. Earlier releases did not store them. */
  readonly topicIds?: ReadonlyMap<string, string> | undefined;
  /** Where a view's topics began when it was created. A logged statement can lack this. */
  readonly historyStart?: HistoryStart | undefined;
  /** Set until this version of a view has replaced the current one. */
  readonly replacement?: ViewReplacement | undefined;
  /** Set for each version of a view but the first. */
  readonly lineage?: ViewLineage;
  /** Set while the next version takes over. A sealed query writes nothing more, and still serves its last step. */
  readonly retirement?: "requested" | "sealed";
  readonly isPaused: boolean;
  /** Set if this server cannot execute a statement that the query depends on, or plans it differently. The query does not run here then. */
  readonly outdatedBecause?: string;
  /** The version of the statement that created the query. It stays after CREATE OR REPLACE. */
  readonly version: SqlSemanticsVersion;
  /** A view waits for a paused or terminated input, instead of continuing with its last rows. */
  readonly waitsForInputs: boolean;
  /** A view stops when a table or a column that it reads is gone or no longer fits, instead of warning. */
  readonly stopsAtSchemaChanges: boolean;
  /** The query only materializes the rows of the table `into` for lookups, and writes nothing. */
  readonly isKeeper?: true;
  /** The query runs only while its author has the permissions for it. Undefined if authentication is off. */
  readonly author?: StatementAuthor;
}
