/**
 * One partition, topic or response is refused. The others are read all the same. The refused one is tried again if that
 * can help; if not, the error ends only what it names.
 */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../../kafka.ts";
import { alterResponses, type ResponseAlterations } from "../../testing/altered-responses.ts";
import { text } from "../../values/value-type.ts";
import type { ConsumerOptions } from "../consumer-options.ts";

const bad = 1;
const options = { topics: "orders", from: "earliest", value: text, fetchWaitMsMax: 20 } as const;

let node: RunningNode;

before(async () => {
  node = await startNode({
    topics: { orders: 2 },
    properties: {
      "auto.create.topics.enable": "false",
      "group.initial.rebalance.delay.ms": "0",
      "group.min.session.timeout.ms": "100",
      "group.consumer.min.heartbeat.interval.ms": "100",
      "group.consumer.heartbeat.interval.ms": "100",
      "group.consumer.assignment.interval.ms": "0",
    },
  });
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  for (const partition of [0, bad]) await kafka.producer().send("orders", { partition, value: `of ${partition}` });
});

after(async () => {
  await node?.stop();
});

/** After `heal` the responses are no longer changed. */
function connect(alterations: (isBad: () => boolean) => ResponseAlterations) {
  const kafka = new Kafka({ brokers: node.bootstrapServers });
  let isBad = true;
  alterResponses(
    kafka,
    alterations(() => isBad),
  );
  const heal = (): void => {
    isBad = false;
  };
  return { kafka, heal };
}

/** Returns the refused partition in a response about several. */
function ofBad<Partition extends { readonly partitionIndex: number }>(
  topics: readonly { readonly partitions: readonly Partition[] }[],
): Partition[] {
  return topics.flatMap(({ partitions }) => partitions.filter(({ partitionIndex }) => partitionIndex === bad));
}

const refusals: Record<string, (isBad: () => boolean) => ResponseAlterations> = {
  "has no leader": (isBad) => ({
    Metadata({ topics }) {
      if (isBad()) for (const partition of ofBad(topics)) partition.leaderId = -1;
    },
  }),
  "is refused when its offsets are listed": (isBad) => ({
    ListOffsets({ topics }) {
      if (isBad()) for (const partition of ofBad(topics)) partition.errorCode = errorCode.UNKNOWN_SERVER_ERROR;
    },
  }),
  "has an offset that a transaction is about to commit": (isBad) => ({
    OffsetFetch({ groups }) {
      if (!isBad()) return;
      for (const partition of ofBad(groups[0]?.topics ?? [])) partition.errorCode = errorCode.UNSTABLE_OFFSET_COMMIT;
    },
  }),
  "is refused when it is read": (isBad) => ({
    Fetch({ responses }) {
      if (isBad()) for (const partition of ofBad(responses)) partition.errorCode = errorCode.UNKNOWN_SERVER_ERROR;
    },
  }),
};

describe("a partition is consumed without delay while another one", () => {
  for (const [what, alterations] of Object.entries(refusals)) {
    test(`a partition is consumed without delay while another partition ${what}`, async () => {
      const { kafka, heal } = connect(alterations);
      const read: string[] = [];
      for await (const { value } of kafka.consumer({ ...options, group: what })) {
        read.push(value);
        heal();
        if (read.length === 2) break;
      }
      assert.deepEqual(read, ["of 0", "of 1"]);
      await kafka.close();
    });
  }
});

describe("a missing topic does not block the others, and is consumed once it exists", () => {
  const kinds: Record<string, Partial<ConsumerOptions<Buffer, string>>> = {
    alone: {},
    "in a group": { group: "missing", sessionTimeoutMs: 1500 },
    "in a consumer group": { group: "missing-consumer", protocol: "consumer" },
  };
  for (const [kind, how] of Object.entries(kinds)) {
    test(`a missing topic blocks no other topic of a consumer, and is consumed once it exists (${kind})`, async () => {
      await using kafka = new Kafka({ brokers: node.bootstrapServers, metadataAgeMsMax: 100 });
      const missing = `missing ${kind}`.replaceAll(" ", "-");
      const read = new Set<string>();
      for await (const { value } of kafka.consumer({ ...options, ...how, topics: ["orders", missing] })) {
        read.add(value);
        if (value === "late") break;
        if (read.size < 2) continue;
        await kafka.admin().topics.create([{ name: missing, partitions: 1 }]);
        await kafka.producer().send(missing, { value: "late" });
      }
      assert.deepEqual([...read].toSorted(), ["late", "of 0", "of 1"]);
    });
  }
});

test("an authorization error of a partition ends the consumer's loop, and the next loop reads the other partitions", async () => {
  const { kafka } = connect(() => ({
    Fetch({ responses }) {
      for (const partition of ofBad(responses)) partition.errorCode = errorCode.TOPIC_AUTHORIZATION_FAILED;
    },
  }));
  const consumer = kafka.consumer(options);
  const read: string[] = [];
  const failures: unknown[] = [];
  while (read.length === 0 || failures.length === 0) {
    try {
      for await (const { value } of consumer) read.push(value);
    } catch (error) {
      failures.push(error);
    }
  }
  assert.deepEqual([...new Set(read)], ["of 0"]);
  assert.match(String(failures[0]), /orders-1 failed with TOPIC_AUTHORIZATION_FAILED/);
  await kafka.close();
});

describe("an authorization error of a topic ends the loop, and the next loop reads the other topics", () => {
  for (const protocol of ["classic", "consumer"] as const) {
    test(`a topic's authorization error ends the consumer's loop, and the next loop reads the other topics (${protocol})`, async () => {
      const { kafka } = connect(() => ({
        Metadata({ topics }) {
          for (const topic of topics)
            if (topic.name === "secret") topic.errorCode = errorCode.TOPIC_AUTHORIZATION_FAILED;
        },
      }));
      const group = `no-right-${protocol}`;
      const consumer = kafka.consumer({ ...options, group, protocol, topics: ["orders", "secret"] });
      const read = async () => {
        for await (const { value } of consumer) return value;
      };
      await assert.rejects(read(), { code: "TOPIC_AUTHORIZATION_FAILED", message: /secret/ });
      assert.match(String(await read()), /^of /);
      await kafka.close();
    });
  }
});

test("a deleted topic blocks neither the commits of other topics nor the consumer's `close()`", async () => {
  await using kafka = new Kafka({ brokers: node.bootstrapServers });
  const admin = kafka.admin();
  await admin.topics.create([{ name: "deleted", partitions: 1 }]);
  await kafka.producer().send("deleted", { value: "gone" });
  const group = "of-deleted";
  const consumer = kafka.consumer({ ...options, group, topics: ["orders", "deleted"], commitIntervalMs: 0 });
  const read = new Set<string>();
  const startedMs = performance.now();
  for await (const { value } of consumer) {
    if (read.add(value).size < 3) continue;
    await admin.topics.delete(["deleted"]);
    void consumer.close();
  }
  await consumer.close();
  assert(performance.now() - startedMs < 15_000, "it waited for the topic");
  assert.deepEqual(
    (await admin.groups.offsets(group)).map(({ topic, offset }) => [topic, offset]),
    [
      ["orders", 1],
      ["orders", 1],
    ],
  );
});
