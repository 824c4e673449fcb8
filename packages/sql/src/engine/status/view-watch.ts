/** All that decides whether a view is right. */
import type { QueryEnvironment, RunningQuery } from "../running/running-query.ts";
import { InputWatch } from "./input-watch.ts";
import { MigrationWatch } from "./migration-watch.ts";
import { SourceWatch } from "./source-watch.ts";
import { ViewStatus } from "./view-status.ts";

export interface ViewWatch {
  readonly status: ViewStatus;
  readonly input: InputWatch;
  readonly migrations: MigrationWatch;
  readonly sources: SourceWatch;
}

/** Returns undefined unless the query is that of a view. */
export function watchView(
  running: RunningQuery,
  { admin: kafka, logger, epochs, statusTopic }: QueryEnvironment,
  signal: AbortSignal,
): ViewWatch | undefined {
  const { plan, id } = running.query;
  if (!("relation" in plan)) return undefined;
  const status = new ViewStatus(statusTopic, id, logger);
  const options = { running, sources: plan.sources, status, kafka, logger, signal };
  return {
    status,
    input: new InputWatch(options),
    migrations: new MigrationWatch(options, epochs),
    sources: new SourceWatch(options, epochs),
  };
}
