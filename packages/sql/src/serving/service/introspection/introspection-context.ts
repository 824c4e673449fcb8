/** What SHOW, DESCRIBE and EXPLAIN need of a server, and the status of a query as their user may see it. */

import type { Kafka } from "@samsa/client";
import type { World } from "@samsa/env";
import type { Token } from "../../../common/parser/lexer.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { ApplyStatementOptions } from "../../../engine/catalogue/catalogue-statement.ts";
import type { RunningQuery } from "../../../engine/running/running-query.ts";
import type { StoredTables } from "../../../engine/running/stored-tables.ts";
import type { FunctionRegistry } from "../../../language/expressions/calls/registry.ts";
import type { DataSource } from "../../../language/sources/source.ts";
import type { Session } from "../engine.ts";
import type { TransientQueries } from "../selects/transient-queries.ts";
import type { ConnectRequestSender } from "../statements/connect-api.ts";

export interface IntrospectionContext {
  readonly kafka: Kafka;
  readonly world: Pick<World, "clock">;
  readonly state: {
    readonly catalogue: Catalogue;
    /** The persistent queries, with their state on this server. */
    readonly queries: ReadonlyMap<string, QueryStatus>;
    readonly tables?: StoredTables | undefined;
    /** Undefined without a user. */
    readonly mayReadInputOf?: (queryId: string) => boolean;
    /** For statements that are only planned. */
    applyOptions(properties: ReadonlyMap<string, string>): ApplyStatementOptions;
  };
  readonly transientQueries: Pick<TransientQueries, "push">;
  /** Counts those of all servers. */
  readonly countLiveQueries?: (source: DataSource) => Promise<number>;
  readonly functions: FunctionRegistry;
  readonly session: Session;
  /** The text that the statements were parsed from, and the tokens of a template. */
  readonly written: string;
  readonly tokens?: readonly Token[] | undefined;
  /** Undefined without a Connect worker. */
  readonly sendToConnect?: ConnectRequestSender | undefined;
}

export interface QueryStatus
  extends Pick<RunningQuery, "state" | "failure" | "tasks">,
    Partial<Pick<RunningQuery, "describeView" | "completeness" | "query" | "viewProblems" | "view" | "watch">> {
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
