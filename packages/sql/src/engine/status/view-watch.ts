/**
 * Creates the checks that can stop a running view, or put it *in doubt*, which means that it continues but may be
 * wrong. `input` looks for lost records and replaced topics, `migrations` for records that lack a column, and `sources`
 * for faults that connectors report. `status` stores the findings of the first two for all servers.
 */

import type { Kafka } from "@samsa/client";
import type { Logger } from "@samsa/env";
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

interface WatchEnvironment {
  readonly admin: Kafka;
  readonly logger: Logger;
  readonly epochs: ServiceEpochs;
  readonly statusTopic: StatusTopic;
}

/** Returns undefined unless the query is that of a view. */
export function watchView(
  running: TrackedQuery,
  { admin: kafka, logger, epochs, statusTopic }: WatchEnvironment,
  signal: AbortSignal,
): ViewWatch | undefined {
  const { plan, id } = running.query;
  if (!("relation" in plan)) return undefined;
  const status = new ViewStatus(statusTopic, id, logger, () => running.view?.steps.at(-1)?.failedRows);
  const options = { running, sources: plan.sources, status, kafka, logger, signal };
  return {
    status,
    input: new InputWatch(options),
    migrations: new MigrationWatch(options, epochs),
    sources: new SourceWatch(options, epochs),
  };
}
