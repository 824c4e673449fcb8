/**
 * Creates the checks that can stop a running view, or put it *in doubt*, which means that it continues but may be
 * wrong. `input` looks for lost records and replaced topics, `migrations` for records that lack a column, and `sources`
 * for faults that connectors report. `status` stores the findings of the first two for all servers.
 */

import type { ServiceEpochs } from "../epochs/service-epochs.ts";
import type { TrackedQuery } from "../epochs/tracked-query.ts";
import { InputWatch } from "./input-watch.ts";
import { MigrationWatch } from "./migration-watch.ts";
import { SourceWatch } from "./source-watch.ts";
import type { StatusTopic } from "./status-topic.ts";
import { ViewStatus } from "./view-status.ts";

export interface ViewWatch {
  readonly status: ViewStatus;
  readonly input: InputWatch;
  readonly migrations: MigrationWatch;
  readonly sources: SourceWatch;
}

/** Returns undefined unless the query is that of a view. */
export function watchView(running: TrackedQuery, epochs: ServiceEpochs, topic: StatusTopic): ViewWatch | undefined {
  const { plan } = running.query;
  if (!("relation" in plan)) return undefined;
  const status = new ViewStatus(topic, running, epochs.logger);
  const options = { running, sources: plan.sources, status, epochs };
  return {
    status,
    input: new InputWatch(options),
    migrations: new MigrationWatch(options),
    sources: new SourceWatch(options),
  };
}
