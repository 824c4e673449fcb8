/**
 * Coordinators in a cluster of several brokers, as clients see them: transactions over partitions of all brokers, and
 * what happens when a coordinator is killed.
 */
import assert from "node:assert";
import { test } from "node:test";
import { type Consumer, Kafka, text } from "@samsa/client";
import { coordinatorPartitionFor } from "@samsa/coordinator";
import { describeGroupsRequest } from "@samsa/protocol/messages/describe-groups-request";
import { describeGroupsResponse } from "@samsa/protocol/messages/describe-groups-response";
import { describeTransactionsRequest } from "@samsa/protocol/messages/describe-transactions-request";
import { describeTransactionsResponse } from "@samsa/protocol/messages/describe-transactions-response";
import { endTxnRequest } from "@samsa/protocol/messages/end-txn-request";
import { endTxnResponse } from "@samsa/protocol/messages/end-txn-response";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { heartbeatRequest } from "@samsa/protocol/messages/heartbeat-request";
import { heartbeatResponse } from "@samsa/protocol/messages/heartbeat-response";
import { initProducerIdRequest } from "@samsa/protocol/messages/init-producer-id-request";
import { initProducerIdResponse } from "@samsa/protocol/messages/init-producer-id-response";
import { joinGroupRequest } from "@samsa/protocol/messages/join-group-request";
import { joinGroupResponse } from "@samsa/protocol/messages/join-group-response";
import { leaveGroupRequest } from "@samsa/protocol/messages/leave-group-request";
import { leaveGroupResponse } from "@samsa/protocol/messages/leave-group-response";
import { listTransactionsRequest } from "@samsa/protocol/messages/list-transactions-request";
import { listTransactionsResponse } from "@samsa/protocol/messages/list-transactions-response";
import { offsetDeleteRequest } from "@samsa/protocol/messages/offset-delete-request";
import { offsetDeleteResponse } from "@samsa/protocol/messages/offset-delete-response";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { syncGroupRequest } from "@samsa/protocol/messages/sync-group-request";
import { syncGroupResponse } from "@samsa/protocol/messages/sync-group-response";
import { brokerAndControllerRoles, type RolesByNodeId, TestCluster } from "../node/test-cluster.ts";
import {
  errorCodeName,
  TestTransactionalClient,
  testTransactionalId,
} from "./transactions/test-transactional-client.ts";

const brokers = [1, 2, 3];
const partitions = [0, 1, 2];

function clientOf(cluster: TestCluster): Kafka {
  return new Kafka({ brokers: cluster.bootstrapServers, world: cluster.simulation.world("client") });
}

/** Runs `body` with a started cluster and a client. */
async function withCluster(
  roles: RolesByNodeId,
  body: (cluster: TestCluster, kafka: Kafka) => Promise<void>,
): Promise<void> {
  const cluster = new TestCluster(roles);
  await cluster.settle(async () => {
    await cluster.start();
    const kafka = clientOf(cluster);
    await body(cluster, kafka);
    await kafka.close();
    await cluster.stopAll();
  });
  assert.deepStrictEqual(cluster.errors, []);
}

function leaderOf(cluster: TestCluster, topic: string, partition: number, watching = 1): number {
  return cluster.imageOf(watching).topics.topic(topic)?.partitions.get(partition)?.leader ?? -1;
}

function coordinatorOf(cluster: TestCluster, topic: string, key: string, watching = 1): number {
  return leaderOf(cluster, topic, coordinatorPartitionFor(key, 50), watching);
}

/** The first `count` values that a reader of committed records gets, sorted. */
async function committed(kafka: Kafka, topic: string, count: number): Promise<string[]> {
  const consumer = kafka.consumer({ topics: topic, from: "earliest", value: text });
  const values = await take(consumer, count);
  await consumer.close();
  return values.sort();
}

async function take(consumer: Consumer<Buffer | null, string>, count: number): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of consumer) {
    values.push(value);
    if (values.length === count) break;
  }
  return values;
}

test("a transaction over partitions of three leaders is read atomically", () =>
  withCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster, kafka) => {
      await kafka.admin().topics.create([{ name: "t", partitions: 3, replicationFactor: 3 }]);
      await cluster.until(() => new Set(partitions.map((partition) => leaderOf(cluster, "t", partition))).size === 3);
      const producer = kafka.producer({ transactionalId: testTransactionalId });
      for (const round of ["a", "b"])
        await producer.transaction((transaction) => {
          for (const partition of partitions) void transaction.send("t", { partition, value: `${round}${partition}` });
        });
      assert.deepEqual(await committed(kafka, "t", 6), ["a0", "a1", "a2", "b0", "b1", "b2"]);
    },
  ));

test("the next coordinator completes a transaction whose coordinator was killed before all markers were written", () =>
  withCluster({ 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] }, async (cluster, kafka) => {
    const producer = kafka.producer({ transactionalId: testTransactionalId });
    await producer.transaction(() => {});
    const coordinator = coordinatorOf(cluster, "__transaction_state", testTransactionalId);
    const [other = 0, silent = 0] = brokers.filter((id) => id !== coordinator);
    // One replica each, so that no other broker can write the marker.
    await kafka.admin().topics.create([{ name: "t", assignments: [[coordinator], [other], [silent]] }]);
    await producer.transaction(async (transaction) => {
      await Promise.all(partitions.map((partition) => transaction.send("t", { partition, value: `a${partition}` })));
      cluster.kill(silent);
    });
    cluster.kill(coordinator);
    await cluster.until(() => coordinatorOf(cluster, "__transaction_state", testTransactionalId, other) === other);
    await cluster.start([silent]);
    await cluster.start([coordinator]);
    assert.deepEqual(await committed(kafka, "t", 3), ["a0", "a1", "a2"]);
    // The next transaction uses the next epoch.
    await producer.transaction((transaction) => void transaction.send("t", { partition: 2, value: "b" }));
    assert.deepEqual(await committed(kafka, "t", 4), ["a0", "a1", "a2", "b"]);
  }));

for (const protocol of ["classic", "consumer"] as const) {
  test(`a ${protocol} group keeps its transactional offsets when one coordinator is killed and its successor stops`, () =>
    withCluster(
      { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
      async (cluster, kafka) => {
        await kafka.admin().topics.create(["in", "out"].map((name) => ({ name, partitions: 3, replicationFactor: 3 })));
        const source = kafka.producer();
        const write = (round: string) =>
          Promise.all(partitions.map((partition) => source.send("in", { partition, value: `${round}${partition}` })));
        const copier = kafka.producer({ transactionalId: testTransactionalId });
        const reader = kafka.consumer({
          topics: "in",
          group: "g",
          from: "earliest",
          value: text,
          protocol,
          autoCommit: false,
        });
        const copy = async (count: number) => {
          let left = count;
          for await (const record of reader) {
            await copier.transaction(async (transaction) => {
              void transaction.send("out", { partition: record.partition, value: record.value });
              await transaction.commit(record);
            });
            if (--left === 0) break;
          }
        };
        // The member would continue from its own position, and commit over lost offsets.
        const offsets = async (): Promise<number[]> => {
          // A commit is acknowledged before its markers are written, and its offsets are listed only after that.
          const isComplete = ({ state }: { readonly state?: string | undefined }) => state === "CompleteCommit";
          while (!(await kafka.admin().transactions.describe([testTransactionalId])).every(isComplete));
          return (await kafka.admin().groups.offsets("g")).map(({ offset }) => offset);
        };
        await write("a");
        await copy(3);
        const killed = coordinatorOf(cluster, "__consumer_offsets", "g");
        cluster.kill(killed);
        assert.deepEqual(await offsets(), [1, 1, 1]);
        await write("b");
        await copy(3);
        await cluster.start([killed]);
        await cluster.until(() => cluster.isWhole);
        const stopped = coordinatorOf(cluster, "__consumer_offsets", "g");
        await cluster.stop(stopped);
        assert.deepEqual(await offsets(), [2, 2, 2]);
        await write("c");
        await copy(3);
        await cluster.start([stopped]);
        const values = ["a0", "a1", "a2", "b0", "b1", "b2", "c0", "c1", "c2"];
        assert.deepEqual(await committed(kafka, "out", 9), values);
        await reader.close();
        assert.deepEqual(await offsets(), [3, 3, 3]);
      },
    ));
}

test("FindCoordinator returns the same broker on every node, and only that broker acts as the coordinator", () =>
  withCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster, kafka) => {
      const clients = await Promise.all(brokers.map((id) => cluster.client(id)));
      for (const keyType of [0, 1]) {
        const find = { keyType, coordinatorKeys: [testTransactionalId] };
        const responses = await Promise.all(
          clients.map((client) => client.call(findCoordinatorRequest, findCoordinatorResponse, 6, find)),
        );
        const named = responses.flatMap(({ coordinators }) => coordinators.map(({ nodeId }) => nodeId));
        const topic = keyType === 0 ? "__consumer_offsets" : "__transaction_state";
        assert.deepEqual(named, Array(3).fill(coordinatorOf(cluster, topic, testTransactionalId)));
      }
      await kafka.producer({ transactionalId: testTransactionalId }).transaction(() => {});
      for (const [at, client] of clients.entries()) {
        const isGroups = coordinatorOf(cluster, "__consumer_offsets", testTransactionalId) === brokers[at];
        const isTransactions = coordinatorOf(cluster, "__transaction_state", testTransactionalId) === brokers[at];
        const member = { groupId: testTransactionalId, memberId: "m", generationId: 1 };
        const { groups } = await client.call(describeGroupsRequest, describeGroupsResponse, 6, {
          groups: [testTransactionalId],
        });
        const fetched = await client.call(offsetFetchRequest, offsetFetchResponse, 9, {
          groups: [{ groupId: testTransactionalId, topics: null }],
        });
        const received = await client.call(heartbeatRequest, heartbeatResponse, 4, member);
        const ofGroups = [groups[0]?.errorCode, fetched.groups[0]?.errorCode, received.errorCode].map(errorCodeName);
        const there = ["GROUP_ID_NOT_FOUND", "NONE", "UNKNOWN_MEMBER_ID"];
        assert.deepEqual(ofGroups, isGroups ? there : Array(3).fill("NOT_COORDINATOR"));
        const described = await client.call(describeTransactionsRequest, describeTransactionsResponse, 0, {
          transactionalIds: [testTransactionalId],
        });
        const ended = await client.call(endTxnRequest, endTxnResponse, 5, {
          transactionalId: testTransactionalId,
          producerId: 99,
        });
        const ofTransactions = [described.transactionStates[0]?.errorCode, ended.errorCode].map(errorCodeName);
        assert.deepEqual(
          ofTransactions,
          isTransactions ? ["NONE", "INVALID_PRODUCER_ID_MAPPING"] : Array(2).fill("NOT_COORDINATOR"),
        );
        const list = await client.call(listTransactionsRequest, listTransactionsResponse, 1, {});
        assert.equal(errorCodeName(list.errorCode), "NONE");
        assert.equal(list.transactionStates.length, isTransactions ? 1 : 0);
        client.frames.close();
      }
    },
  ));

test("every broker rejects an invalid group or transaction request itself, whichever broker is the coordinator", () =>
  withCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster, kafka) => {
      await kafka.producer({ transactionalId: testTransactionalId }).transaction(() => {});
      const find = { keyType: 0, coordinatorKeys: ["g"] };
      for (const id of brokers) {
        const client = await cluster.client(id);
        await client.call(findCoordinatorRequest, findCoordinatorResponse, 6, find);
        const join = (groupId: string, sessionTimeoutMs: number) =>
          client.call(joinGroupRequest, joinGroupResponse, 9, { groupId, sessionTimeoutMs, rebalanceTimeoutMs: 1000 });
        const begin = (transactionTimeoutMs: number) =>
          client.call(initProducerIdRequest, initProducerIdResponse, 5, {
            transactionalId: testTransactionalId,
            transactionTimeoutMs,
          });
        const member = { groupId: "", memberId: "m", generationId: 1 };
        const responses = [
          await join("", 1),
          await client.call(syncGroupRequest, syncGroupResponse, 5, {
            ...member,
            protocolType: "consumer",
            protocolName: "range",
          }),
          await client.call(heartbeatRequest, heartbeatResponse, 4, member),
          await client.call(leaveGroupRequest, leaveGroupResponse, 5, { groupId: "", members: [{ memberId: "m" }] }),
          await client.call(offsetDeleteRequest, offsetDeleteResponse, 0, { groupId: "" }),
          await join("g", 1),
          await join("g", 1_800_001),
          await begin(0),
          await begin(900_001),
          await client.call(endTxnRequest, endTxnResponse, 5, { transactionalId: "", producerId: 1 }),
        ];
        const { transactionStates } = await client.call(describeTransactionsRequest, describeTransactionsResponse, 0, {
          transactionalIds: [""],
        });
        assert.deepEqual(
          [...responses, ...transactionStates].map(({ errorCode }) => errorCodeName(errorCode)),
          [
            ...Array(5).fill("INVALID_GROUP_ID"),
            ...Array(2).fill("INVALID_SESSION_TIMEOUT"),
            ...Array(2).fill("INVALID_TRANSACTION_TIMEOUT"),
            ...Array(2).fill("INVALID_REQUEST"),
          ],
        );
        client.frames.close();
      }
    },
  ));

test("a partition leader verifies transactional writes with the coordinator on another broker", () =>
  withCluster(
    { 1: brokerAndControllerRoles, 2: brokerAndControllerRoles, 3: brokerAndControllerRoles },
    async (cluster, kafka) => {
      await kafka.producer({ transactionalId: testTransactionalId }).transaction(() => {});
      const coordinator = coordinatorOf(cluster, "__transaction_state", testTransactionalId);
      const [leader = 0, third = 0] = brokers.filter((id) => id !== coordinator);
      await kafka.admin().topics.create([{ name: "t", assignments: [[leader, third]] }]);
      const client = async (version: 1 | 2) => {
        const opened = new TestTransactionalClient(
          await cluster.client(coordinator),
          version,
          await cluster.client(leader),
        );
        await opened.begin();
        return opened;
      };
      const old = await client(1);
      assert.equal(await old.write("a"), "INVALID_TXN_STATE");
      assert.equal(await old.write("a", { version: 11 }), "TRANSACTION_ABORTABLE");
      assert.equal(await old.add(), "NONE");
      assert.equal(await old.write("a"), "NONE");
      assert.equal(await old.end(true), "NONE");
      const young = await client(2);
      assert.equal(await old.write("late", { baseSequence: 1 }), "INVALID_PRODUCER_EPOCH");
      assert.equal(await young.write("b"), "NONE");
      assert.equal(await young.end(true), "NONE");
      assert.deepEqual(await committed(kafka, "t", 2), ["a", "b"]);
      cluster.kill(coordinator);
      // Every client retries upon this error.
      assert.equal(await young.write("c"), "NOT_ENOUGH_REPLICAS");
    },
  ));

/** Runs `body` with a producer whose partition is not on the broker of its coordinator. */
function withRemotePartition(
  version: 1 | 2,
  body: (cluster: TestCluster, client: TestTransactionalClient, leader: number) => Promise<void>,
): Promise<void> {
  return withCluster({ 1: ["broker"], 2: ["broker"], 3: ["broker"], 4: ["controller"] }, async (cluster, kafka) => {
    await kafka.producer({ transactionalId: testTransactionalId }).transaction(() => {});
    const coordinator = coordinatorOf(cluster, "__transaction_state", testTransactionalId);
    const [leader = 0] = brokers.filter((id) => id !== coordinator);
    await kafka.admin().topics.create([{ name: "t", assignments: [[leader]] }]);
    await cluster.until(() => brokers.every((id) => leaderOf(cluster, "t", 0, id) === leader));
    const client = new TestTransactionalClient(
      await cluster.client(coordinator),
      version,
      await cluster.client(leader),
    );
    await client.begin();
    await body(cluster, client, leader);
  });
}

test("AddPartitionsToTxn waits for the markers of the previous transaction, so the client needs no retry", () =>
  withRemotePartition(1, async (cluster, client) => {
    const { clock } = cluster.simulation.world("client");
    for (let baseSequence = 0; baseSequence < 5; baseSequence++) {
      const startMs = clock.monotonicMs();
      assert.equal(await client.add(), "NONE");
      // The simulated wait ends with the markers, and not with its timeout.
      assert.ok(clock.monotonicMs() - startMs < 50);
      assert.equal(await client.write("a", { baseSequence }), "NONE");
      assert.equal(await client.end(true), "NONE");
    }
  }));

test("a marker that cannot be written delays one AddPartitionsToTxn by 100 ms, and no later one", () =>
  withRemotePartition(1, async (cluster, client, leader) => {
    const { clock } = cluster.simulation.world("client");
    assert.equal(await client.add(), "NONE");
    assert.equal(await client.write("a"), "NONE");
    cluster.kill(leader);
    await cluster.until(() => brokers.every((id) => id === leader || leaderOf(cluster, "t", 0, id) === -1));
    assert.equal(await client.end(true), "NONE");
    const waitsMs: number[] = [];
    for (const _ of ["first", "second"]) {
      const startMs = clock.monotonicMs();
      assert.equal(await client.add(), "CONCURRENT_TRANSACTIONS");
      waitsMs.push(100 * Math.round((clock.monotonicMs() - startMs) / 100));
    }
    assert.deepEqual(waitsMs, [100, 0]);
    await cluster.start([leader]);
  }));
