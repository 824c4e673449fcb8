/** For topics whose records wait for somebody, such as jobs and dead letters. They must not expire meanwhile. */
import type { Logger } from "@samsa/env";
import type { Kafka } from "../kafka.ts";
import { raiseInheritedLimits } from "./inherited-limits.ts";

export const noRetention: Readonly<Record<string, string>> = { "retention.ms": "-1", "retention.bytes": "-1" };

/**
 * Removes the retention that the topics inherit from the cluster. A topic's own retention is somebody's choice, and
 * stays. Without the permission it only warns, because to refuse new records would save none of the waiting ones.
 */
export async function keepRecords(kafka: Kafka, topics: readonly string[], logger: Logger): Promise<void> {
  const refusals = await raiseInheritedLimits(kafka, topics, { "retention.ms": -1, "retention.bytes": -1 });
  for (const [topic, error] of refusals)
    logger.warn(
      `The records of ${topic} expire, even if nobody has handled them. Run: samsa configs alter topic ${topic} retention.ms=-1 retention.bytes=-1`,
      { error },
    );
}

/** Creates the topic without a retention, or removes its inherited one. If neither is allowed, a send reports why. */
export async function prepareDeadLetterTopic(kafka: Kafka, name: string, logger: Logger): Promise<void> {
  const { topics } = kafka.admin();
  const [found] = await topics.describe([name]);
  if (found?.error?.code === "UNKNOWN_TOPIC_OR_PARTITION") {
    const [created] = await topics.tryCreate([{ name, configs: noRetention }], { waitForQuota: "within-timeout" });
    if (created?.error === undefined) return;
  }
  await keepRecords(kafka, [name], logger);
}
