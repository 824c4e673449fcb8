/** What SHOW, DESCRIBE and EXPLAIN need of a server, and the status of a query as their user may see it. */

import type { Token } from "../../../common/parser/lexer.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { SqlServiceDependencies } from "../dependencies.ts";
import type { Session } from "../engine.ts";
import type { TransientQueries } from "../selects/transient-queries.ts";
import type { CatalogueAndQueries } from "../visible-state.ts";

export interface IntrospectionContext
  extends Pick<SqlServiceDependencies, "kafka" | "world" | "functions" | "sendToConnect"> {
  readonly state: CatalogueAndQueries;
  readonly transientQueries: Pick<TransientQueries, "push">;
  /** Counts the live queries of a source on all servers. */
  readonly countLiveQueries: (source: DataSource) => Promise<number>;
  readonly session: Session;
  /** The text that the statements were parsed from, and the tokens of a template. */
  readonly written: string;
  readonly tokens?: readonly Token[] | undefined;
}

export interface QueryStatus extends Pick<RunningQuery, "state" | "failure" | "tasks"> {
  readonly problems: Pick<RunningQuery["problems"], "count" | "last" | "summary">;
}

export const hiddenReason =
  "The reason is only shown to users who may read the query's input, because it may quote a record.";

/** Returns the query's status, without the reasons of row errors if the user may not read its input. */
export function queryStatusOf({ state }: Pick<IntrospectionContext, "state">, id: string): QueryStatus | undefined {
  const status = state.queries.get(id);
  if (status === undefined || state.mayReadInputOf?.(id) !== false) return status;
  const { count, last } = status.problems;
  const problems = {
    count,
    last: last.map((error) => ({ ...error, reason: hiddenReason })),
    summary: count === 0 ? undefined : `some rows had errors. ${hiddenReason}`,
  };
  return { state: status.state, failure: status.failure, tasks: status.tasks, problems };
}
