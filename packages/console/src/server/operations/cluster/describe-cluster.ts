/**
 * The overview: the health of the cluster with the reason, its brokers, and the changes that the console has noticed.
 */

import { Type } from "typebox";
import { summarizeClusterHealth, type TopicHealthInput } from "../../cluster/cluster-health.ts";
import { lacksController, listLiveTopics, readBrokers } from "../../cluster/down-brokers.ts";
import { getClusterChangeTracker } from "../../cluster/live-brokers.ts";
import type { ConsoleContext } from "../../context.ts";
import { defineApiOperation } from "../../operation.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";
import { readPlatformHealth } from "../platform/read-health.ts";

export interface BrokerSummary {
  readonly id: number;
  /** Null for a broker that has replicas but is down. */
  readonly address: string | null;
  readonly rack: string | null;
  readonly isServing: boolean;
  readonly leads: number;
  readonly replicas: number;
  readonly notInSync: number;
}

const lastSentences = new WeakMap<ConsoleContext, string>();

export const describeCluster = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle(context) {
    const { admin, clock } = context;
    const changes = getClusterChangeTracker(admin, clock);
    const [registered, topics, isLeaderless] = await Promise.all([
      readBrokers(context),
      listLiveTopics(context),
      lacksController(context),
    ]);
    const hasController = !isLeaderless;
    const live = registered.filter(({ status }) => status === "up").map(({ id }) => id);
    changes.lookAtTopics(topics, clock.nowMs());
    const health = summarizeClusterHealth(topics, live, { known: registered.map(({ id }) => id), hasController });
    // The findings below this sentence must not contradict it.
    if ((lastSentences.get(context) ?? health.sentence) !== health.sentence) readPlatformHealth.forget(context);
    lastSentences.set(context, health.sentence);
    return {
      health,
      hasController,
      brokers: withWork(registered, topics),
      topics: topics.filter((topic) => !isInternalTopic(topic)).length,
      partitions: topics.reduce((sum, { partitions }) => sum + partitions.length, 0),
      changes: changes.all,
      seenSinceMs: changes.sinceMs,
    };
  },
});

function withWork(
  registered: Awaited<ReturnType<typeof readBrokers>>,
  topics: readonly TopicHealthInput[],
): BrokerSummary[] {
  const work = new Map(registered.map(({ id }) => [id, { leads: 0, replicas: 0, notInSync: 0 }]));
  const of = (id: number) => {
    const known = work.getOrInsertComputed(id, () => ({ leads: 0, replicas: 0, notInSync: 0 }));
    return known;
  };
  for (const { leader, replicas, inSyncReplicas } of topics.flatMap(({ partitions }) => partitions)) {
    if (leader >= 0) of(leader).leads++;
    for (const id of replicas) {
      of(id).replicas++;
      if (!inSyncReplicas.includes(id)) of(id).notInSync++;
    }
  }
  const known = new Map(registered.map((broker) => [broker.id, broker]));
  return Array.from(work, ([id, counts]) => {
    const broker = known.get(id);
    return {
      id,
      address: broker?.address === undefined || broker.address.startsWith(":") ? null : broker.address,
      rack: broker?.rack ?? null,
      isServing: broker?.status === "up",
      ...counts,
    };
  }).toSorted((a, b) => a.id - b.id);
}
