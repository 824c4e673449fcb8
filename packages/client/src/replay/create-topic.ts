/**
 * Creates the topic of a server's state. It gets three replicas if the cluster has three brokers: the default of many
 * clusters is one, but the loss of this topic would stop much more than its own readers.
 */

import { sleep } from "@samsa/env";
import { raiseInheritedLimits } from "../admin/inherited-limits.ts";
import type { Kafka } from "../kafka.ts";
import type { KafkaError } from "../kafka-error.ts";

export interface ReplayedTopicSettings {
  readonly name: string;
  readonly partitions: number;
  /** By default three, or one on each broker if there are fewer. */
  readonly replicationFactor?: number | undefined;
  readonly configs: Readonly<Record<string, string>>;
}

const replicasMax = 3;
/** How long a cluster that is starting may take until it has the brokers for its default number of replicas. */
const brokersTimeoutMs = 10_000;
const pauseMs = 250;
/** Kafka's defaults. With less, a definition may not fit, and a server that was stopped briefly would miss deletions. */
const minimums = { "max.message.bytes": 1_048_588, "delete.retention.ms": 86_400_000 };

/** Returns false if the topic exists already. */
export async function createTopic(kafka: Kafka, settings: ReplayedTopicSettings): Promise<boolean> {
  const { replicationFactor: requested, ...topic } = settings;
  const { topics } = kafka.admin();
  const { clock } = kafka.cluster.world;
  const create = async (replicationFactor: number) =>
    (await topics.tryCreate([{ ...topic, replicationFactor }], { waitForQuota: "within-timeout" }))[0]?.error;
  const validateDefault = async () => (await topics.tryCreate([topic], { validateOnly: true }))[0];
  let error = await create(requested ?? replicasMax);
  if (requested === undefined && lacksBrokers(error)) {
    const endMs = clock.monotonicMs() + brokersTimeoutMs;
    let byDefault = await validateDefault();
    while (lacksBrokers(byDefault?.error) && clock.monotonicMs() < endMs) {
      await sleep(clock, pauseMs);
      byDefault = await validateDefault();
    }
    // The controller also counts brokers that are down, which the metadata does not list.
    for (let replicas = replicasMax; replicas > 0 && lacksBrokers(error); replicas--)
      // A topic that took the default number gets more replicas when the cluster grows.
      error = await create(replicas === byDefault?.replicationFactor ? -1 : replicas);
  }
  if (error !== undefined && error.code !== "TOPIC_ALREADY_EXISTS") throw error;
  // The topic is usable with the cluster's limits too.
  if (error === undefined) await raiseInheritedLimits(kafka, [topic.name], minimums).catch(() => {});
  return error === undefined;
}

function lacksBrokers(error: KafkaError | undefined): boolean {
  return error?.code === "INVALID_REPLICATION_FACTOR";
}
