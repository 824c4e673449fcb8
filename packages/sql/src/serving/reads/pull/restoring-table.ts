/** Lets pull queries wait while the query of their table starts or restores its state. */
import { type Kafka, KafkaError } from "@samsa/client";
import type { TrackedQuery } from "../../../engine/epochs/tracked-query.ts";
import { countTopicOffsets } from "../../../engine/topics/topic-records.ts";
import type { DataSource } from "../../../language/sources/source.ts";

/** Below the idle timeouts of load balancers. */
export const restoreWaitMsMax = 30_000;
export const restorePollIntervalMs = 100;
/** Up to this many offsets, reading the topic is quicker than waiting for a restore. */
const smallTopicOffsetsMax = 10_000;

/** The rows will be in a store soon. */
export class TableRestoring extends KafkaError {
  constructor(message: string) {
    super("REBALANCE_IN_PROGRESS", message, { retriable: true });
  }
}

/** Returns undefined if the table has no query on this server that is about to have its rows. */
export function restoreErrorOf(
  source: DataSource,
  queries: ReadonlyMap<string, TrackedQuery>,
): TableRestoring | undefined {
  for (const running of queries.values()) {
    const error = running.target === source && running.graph.rows !== undefined && restoreErrorOfQuery(running);
    if (error) return error;
  }
  return undefined;
}

export function restoreErrorOfQuery({ target, state, application, view }: TrackedQuery): TableRestoring | undefined {
  const { restored = 0, remaining = 0 } = application?.restoreProgress ?? {};
  const reason = `The table ${target.name} is not available yet`;
  if (restored + remaining > 0)
    return new TableRestoring(
      `${reason}: ${restored} of ${restored + remaining} records are restored. Try again later.`,
    );
  if (state === "STARTING" || application?.state === "rebalancing" || application?.restoreProgress !== undefined)
    return new TableRestoring(`${reason}: its query is starting or rebalancing. Try again later.`);
  if (view?.awaitsReplay)
    return new TableRestoring(`${reason}: it repeats the steps after its last checkpoint. Try again later.`);
  return undefined;
}

export async function hasSmallTopic(kafka: Kafka, { topic }: DataSource): Promise<boolean> {
  return (await countTopicOffsets(kafka, topic)) <= smallTopicOffsetsMax;
}
