/**
 * Transactions of every client that supports them: read_committed consumers get exactly the committed records; offsets
 * are committed with their transaction; a new producer with the same transactional id fences the previous one; an open
 * transaction is aborted after its timeout.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { decodeMessage, errorCode } from "@samsa/protocol";
import { offsetFetchRequest } from "@samsa/protocol/messages/offset-fetch-request";
import { offsetFetchResponse } from "@samsa/protocol/messages/offset-fetch-response";
import { fastGroupSettings, type MemberClient, MemberGroup, memberClients } from "../groups/group-members.ts";
import { createTopics } from "../requests/admin.ts";
import { openRawConnection } from "../requests/raw-connection.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { TransactionalProducerProcess, type TransactorClient } from "./transactors.ts";

const atOnce = 2;
const ampleMs = 60_000;
const shortMs = 1_000;

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  const properties = {
    ...fastGroupSettings,
    "transaction.state.log.num.partitions": "3",
    "transaction.abort.timed.out.transaction.cleanup.interval.ms": "200",
  };
  setup = await setUpNode({ properties });
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

/** The offset that the group committed for partition 0. Retries while a transaction may still change it. */
async function committedOffset(group: string, topic: string): Promise<number> {
  const connection = await openRawConnection(setup.bootstrap);
  const topics = [{ name: topic, partitionIndexes: [0] }];
  for (;;) {
    const body = await connection.request(offsetFetchRequest, 7, { groupId: group, topics, requireStable: true });
    const response = decodeMessage(offsetFetchResponse, 7, body).topics[0]?.partitions[0];
    if (response?.errorCode === errorCode.UNSTABLE_OFFSET_COMMIT) continue;
    connection.close();
    assert.equal(response?.errorCode, 0);
    return Number(response?.committedOffset);
  }
}

async function commitAndAbort(client: TransactionalProducerProcess, topic: string): Promise<void> {
  await client.take("begin", "first");
  await client.take("send", "first", topic, 0, "committed-0");
  await client.take("send", "first", topic, 1, "committed-1");
  await client.take("commit", "first");
  await client.take("begin", "first");
  await client.take("send", "first", topic, 0, "aborted");
  await client.take("abort", "first");
}

async function sendOffsets(client: TransactionalProducerProcess, topic: string): Promise<void> {
  const group = `offsets-of-${topic}`;
  await client.take("begin", "first");
  await client.take("offset", "first", group, topic, 0, 5);
  await client.take("abort", "first");
  assert.equal(await committedOffset(group, topic), -1, "the offset went with the transaction");
  await client.take("begin", "first");
  await client.take("offset", "first", group, topic, 0, 7);
  await client.take("commit", "first");
  assert.equal(await committedOffset(group, topic), 7);
}

async function fence(client: TransactionalProducerProcess, topic: string): Promise<void> {
  await client.take("begin", "first");
  await client.take("send", "first", topic, 0, "fenced");
  await client.take("open", "second", topic, ampleMs);
  await client.take("begin", "second");
  await client.take("send", "second", topic, 0, "of-the-second");
  assert.match(await client.try("commit", "first"), /^refused/);
  await client.take("commit", "second");
}

async function leaveOpen(client: TransactionalProducerProcess, topic: string): Promise<void> {
  await client.take("open", "slow", `slow-${topic}`, shortMs);
  await client.take("begin", "slow");
  await client.take("send", "slow", topic, 0, "left-open");
  await client.take("begin", "second");
  for (const partition of [0, 1]) await client.take("send", "second", topic, partition, "end");
  await client.take("commit", "second");
}

const committed = [
  ["committed-0", "of-the-second", "end"],
  ["committed-1", "end"],
];

/** A read_committed consumer only reaches the end after the open transaction has been aborted. */
async function readsCommitted(client: MemberClient, topic: string): Promise<void> {
  const group = new MemberGroup(setup.bootstrap, topic, `${client}-reads-${topic}`.replace(/[^a-zA-Z0-9-]/g, ""));
  const reader = group.start(client, "range");
  try {
    await group.until("it gets to the end", () => reader.taken.filter(({ value }) => value === "end").length === 2);
    const taken = [0, 1].map((index) =>
      reader.taken.filter(({ partition }) => partition === index).map(({ value }) => value),
    );
    assert.deepEqual(taken, committed);
  } finally {
    await group.end();
  }
}

/** The topics that already contain all their records. */
const written = new Set<string>();
const topicOf = (client: TransactorClient) => `transactions-of-${client}`;

describe("other clients' transactional producers work", { concurrency: atOnce }, () => {
  for (const name of ["Java", "librdkafka", "franz-go", "kafkajs"] as const) {
    test(`a transactional producer of ${name} commits, aborts, is fenced and times out (${brokerUnderTest})`, async () => {
      const topic = topicOf(name);
      await createTopics(setup.bootstrap, [{ name: topic, partitions: 2 }]);
      const client = new TransactionalProducerProcess(name, setup.bootstrap);
      await client.take("open", "first", topic, ampleMs);
      await commitAndAbort(client, topic);
      // franz-go can only commit offsets as a member of a group, which copy-job.interop.test.ts tests.
      if (name !== "franz-go") await sendOffsets(client, topic);
      await fence(client, topic);
      await leaveOpen(client, topic);
      written.add(topic);
      await readsCommitted("kcat", topic);
      assert.match(await client.try("commit", "slow"), /^refused/);
      await client.end();
    });
  }
});

describe("all clients read only committed records with read_committed", { concurrency: atOnce }, () => {
  // @platformatic/kafka 2.12 only keeps the last aborted transaction of each producer in a response, so it returns some
  // aborted records, with Apache Kafka too.
  const readers = (Object.keys(memberClients) as MemberClient[]).filter((name) => name !== "@platformatic/kafka");
  for (const reader of readers) {
    test(`${reader} reads only committed records (${brokerUnderTest})`, async () => {
      const topic = topicOf("librdkafka");
      assert(written.has(topic), "there is nothing to read");
      await readsCommitted(reader, topic);
    });
  }
});
