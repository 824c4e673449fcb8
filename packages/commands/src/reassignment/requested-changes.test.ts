/** The plans and guards of `samsa reassign`, for clusters that a stand-in of the admin client describes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Admin } from "@samsa/client";
import { checkTargetBrokers } from "./check-targets.ts";
import { resolveRequestedReassignment, type TargetAssignmentOptions } from "./requested-changes.ts";

interface Cluster {
  /** The host of each broker; their ids begin with 1. */
  readonly hosts: readonly string[];
  /** The replicas of each partition, by topic. */
  readonly topics: Readonly<Record<string, readonly (readonly number[])[]>>;
  readonly cordoned?: number;
  /** The size of each replica; each directory has 1000 bytes free. */
  readonly bytes?: number;
  /** The number of log directories of each broker. */
  readonly directories?: number;
  /** The brokers and topics with remote storage. */
  readonly tiered?: readonly string[];
}

function adminOf({ hosts, topics, cordoned, bytes = 0, directories = 1, tiered = [] }: Cluster): Admin {
  const listed = Object.entries(topics).map(([name, all]) => ({
    name,
    isInternal: name.startsWith("__"),
    partitions: all.map((replicas, partition) => ({
      partition,
      replicas,
      inSyncReplicas: replicas,
      leader: replicas[0],
    })),
  }));
  const replicas = listed.flatMap(({ name, partitions }) =>
    partitions.map(({ partition }) => ({ topic: name, partition, sizeInBytes: bytes })),
  );
  const directoryOf = (broker: number) => ({
    totalBytes: 2000,
    usableBytes: 1000,
    isCordoned: broker === cordoned,
    replicas,
  });
  return {
    topics: { list: async () => listed },
    partitions: { reassignments: async () => [] },
    cluster: { describe: async () => ({ brokers: hosts.map((host, at) => ({ id: at + 1, host, rack: null })) }) },
    logDirs: {
      describe: async (ids: number[]) =>
        ids.map((broker) => ({ broker, directories: Array(directories).fill(directoryOf(broker)) })),
    },
    configs: {
      describe: async (resources: { name: string }[]) =>
        resources.map(({ name }) => ({ name, configs: [{ name: "key", value: `${tiered.includes(name)}` }] })),
    },
  } as unknown as Admin;
}

async function planOf(cluster: Cluster, options: TargetAssignmentOptions): Promise<string[]> {
  const { changes, load } = await resolveRequestedReassignment(adminOf(cluster), options);
  checkTargetBrokers(load, changes);
  return changes.map(({ after }) => `${after.topic} ${after.replicas.toSorted()}`);
}

test("samsa reassign --remove-broker with --replication-factor moves internal topics too, and adds no replicas", async () => {
  const topics = { __consumer_offsets: [[1, 2, 3]], orders: [[1, 2, 3]], single: [[1]] };
  const options = { removeBroker: [3], replicationFactor: 2 };
  assert.deepEqual(await planOf({ hosts: ["a", "b", "c"], topics }, options), ["__consumer_offsets 1,2", "orders 1,2"]);
  assert.equal((await planOf({ hosts: ["a", "b", "c", "d"], topics }, options))[0], "__consumer_offsets 1,2,4");
});

test("a cordoned broker keeps its replicas, and gets new replicas only if reassign --brokers names it", async () => {
  const cluster = { hosts: ["a", "b", "c"], topics: { orders: [[1], [2], [2], [2], [2], [3]] }, cordoned: 3 };
  assert.deepEqual(await planOf(cluster, { removeBroker: [1] }), ["orders 2"]);
  assert.deepEqual(await planOf(cluster, { balance: true, topics: "orders" }), ["orders 1"]);
  assert.deepEqual((await planOf(cluster, { brokers: "1,2,3" })).sort(), ["orders 1", "orders 3"]);
  await assert.rejects(planOf(cluster, { replicationFactor: 3 }), /2 brokers are available and not cordoned/);
});

test("a reassignment places new replicas on a different machine than the existing replicas", async () => {
  const cluster = { hosts: ["a", "a", "b"], topics: { orders: [[1], [2]], other: [[3], [3]] } };
  assert.deepEqual(await planOf(cluster, { topics: "orders", replicationFactor: 2 }), ["orders 1,3", "orders 2,3"]);
});

test("the free space of a reassignment's target broker is the sum over all its log directories", async () => {
  const cluster = { hosts: ["a", "b"], topics: { orders: [[1], [1]] }, bytes: 600, directories: 2 };
  assert.deepEqual(await planOf(cluster, { replicationFactor: 2 }), ["orders 1,2", "orders 1,2"]);
});

test("a reassignment is refused if a target broker lacks free disk space or remote storage", async () => {
  const cluster = { hosts: ["a", "b"], topics: { orders: [[1], [1]] } };
  await assert.rejects(
    planOf({ ...cluster, bytes: 600 }, { replicationFactor: 2 }),
    /Broker 2 would get .* but has only/,
  );
  await assert.rejects(
    planOf({ ...cluster, tiered: ["1", "orders"] }, { brokers: "2" }),
    /Broker 2 has no remote storage/,
  );
});
