/**
 * The overview: the health of the cluster with the reason, its brokers, and the changes that the console has noticed.
 */
import { Type } from "typebox";
import { summarizeClusterHealth, type TopicHealthInput } from "../../cluster/cluster-health.ts";
import {
  fetchRegisteredBrokers,
  getClusterChangeTracker,
  liveBrokerIds,
  type RegisteredBroker,
} from "../../cluster/live-brokers.ts";
import { defineApiOperation } from "../../operation.ts";
import { isInternalTopic } from "../../topics/internal-topics.ts";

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

export const describeCluster = defineApiOperation({
  access: "read",
  input: Type.Object({}),
  async handle({ admin, clock }) {
    const changes = getClusterChangeTracker(admin, clock);
    const [registered, topics] = await Promise.all([fetchRegisteredBrokers(admin), admin.topics.list()]);
    const live = liveBrokerIds(registered);
    changes.lookAtBrokers(live, clock.nowMs());
    changes.lookAtTopics(topics, clock.nowMs());
    return {
      health: summarizeClusterHealth(topics, live),
      brokers: withWork(registered, topics),
      topics: topics.filter((topic) => !isInternalTopic(topic)).length,
      partitions: topics.reduce((sum, { partitions }) => sum + partitions.length, 0),
      changes: changes.all,
      seenSinceMs: changes.sinceMs,
    };
  },
});

function withWork(registered: readonly RegisteredBroker[], topics: readonly TopicHealthInput[]): BrokerSummary[] {
  const work = new Map(registered.map(({ id }) => [id, { leads: 0, replicas: 0, notInSync: 0 }]));
  const of = (id: number) => {
    const known = work.get(id) ?? { leads: 0, replicas: 0, notInSync: 0 };
    work.set(id, known);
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
      address: broker === undefined || broker.host === "" ? null : `${broker.host}:${broker.port}`,
      rack: broker?.rack ?? null,
      isServing: broker !== undefined && !broker.isFenced,
      ...counts,
    };
  }).toSorted((a, b) => a.id - b.id);
}
