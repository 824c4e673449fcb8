/**
 * What a share consumer sends to its brokers, in the simulated world: when it sends, what it retries, and what it
 * does when it loses its session or its leader.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { metadataRequest } from "@samsa/protocol/messages/metadata-request";
import { metadataResponse } from "@samsa/protocol/messages/metadata-response";
import {
  type ShareAcknowledgeRequest,
  shareAcknowledgeRequest,
} from "@samsa/protocol/messages/share-acknowledge-request";
import { shareAcknowledgeResponse } from "@samsa/protocol/messages/share-acknowledge-response";
import { type ShareFetchRequest, shareFetchRequest } from "@samsa/protocol/messages/share-fetch-request";
import { shareFetchResponse } from "@samsa/protocol/messages/share-fetch-response";
import { shareGroupHeartbeatRequest } from "@samsa/protocol/messages/share-group-heartbeat-request";
import { shareGroupHeartbeatResponse } from "@samsa/protocol/messages/share-group-heartbeat-response";
import { buildRecordBatch } from "@samsa/protocol/records";
import { Kafka } from "../kafka.ts";
import { ScriptedBroker } from "../testing/scripted-broker.ts";
import { text } from "../values/value-type.ts";
import type { ShareConsumer } from "./share-consumer.ts";
import type { ShareConsumerOptions } from "./share-consumer-options.ts";

const topicId = "jobsjobsjobsjobsjobsjg";
const lockMs = 1000;
const words = ["gap", "accept", "release", "reject", "renew"];

interface Play {
  readonly consumer: ShareConsumer<Buffer | null, string>;
  readonly sleep: (ms: number) => Promise<void>;
  /** The requests that the brokers received, in order, without fetches that contain nothing new. */
  readonly received: string[];
  /** The offsets that `onRefused` was called with. */
  readonly refused: number[];
  /** What happens next in the cluster. */
  readonly cluster: { leaders: number[]; sessionError: number; acknowledgeError: number; fetchDelayMs: number };
}

/** Two brokers. Those that lead a partition give three records of it at a time. */
async function play(
  producerFixture: (play: Play) => Promise<void>,
  {
    leaders = [0],
    acknowledgeVersion = shareAcknowledgeRequest.highestVersion,
    ...options
  }: Partial<ShareConsumerOptions<Buffer | null, string>> & {
    readonly leaders?: number[];
    readonly acknowledgeVersion?: number;
  } = {},
): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const world = simulation.world("consumer");
  const cluster = { leaders, sessionError: 0, acknowledgeError: 0, fetchDelayMs: 0 };
  const received: string[] = [];
  const sleep = (ms: number) => new Promise<void>((resolve) => void world.clock.setTimer(ms, resolve));
  let nextOffset = 0;

  const receive = (broker: number, what: string, { shareSessionEpoch, topics }: ShareAcknowledgeRequest): void => {
    const batches = topics.flatMap(({ partitions }) => partitions.flatMap((each) => each.acknowledgementBatches));
    const acks = batches.map(
      (each) => `${words[each.acknowledgeTypes[0] ?? 0]} ${each.firstOffset}-${each.lastOffset}`,
    );
    if (shareSessionEpoch <= 0 || acks.length > 0)
      received.push(`${broker} ${what} ${shareSessionEpoch}: ${acks.join(", ")}`.trimEnd());
  };
  /** An error happens once. */
  const once = (name: "sessionError" | "acknowledgeError"): number => {
    const code = cluster[name];
    cluster[name] = 0;
    return code;
  };
  const fetched = (broker: number, request: ShareFetchRequest) => {
    receive(broker, "fetch", request as unknown as ShareAcknowledgeRequest);
    const sessionError = once("sessionError");
    if (sessionError !== 0) return { errorCode: sessionError };
    const led = cluster.leaders.indexOf(broker);
    const partition = {
      partitionIndex: Math.max(0, led),
      acknowledgeErrorCode: once("acknowledgeError"),
      records: Buffer.alloc(0),
    };
    const responseOf = (data: object) => ({
      acquisitionLockTimeoutMs: lockMs,
      responses: [{ topicId, partitions: [{ ...partition, ...data }] }],
    });
    if (led < 0) return responseOf({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER });
    const firstOffset = nextOffset;
    nextOffset += 3;
    const records = [0, 1, 2].map((delta) => ({
      timestamp: 0,
      key: null,
      value: Buffer.from(`${firstOffset + delta}`),
    }));
    return responseOf({
      records: buildRecordBatch({ baseOffset: firstOffset, records }),
      acquiredRecords: [{ firstOffset, lastOffset: firstOffset + 2, deliveryCount: 1 }],
    });
  };
  const start = async (broker: number): Promise<void> => {
    const scripted = new ScriptedBroker(simulation.world(`broker-${broker}`))
      .on(metadataRequest, metadataResponse, () => ({
        brokers: [0, 1].map((nodeId) => ({ nodeId, host: `broker-${nodeId}`, port: 9092 })),
        topics: [
          {
            ...{ name: "jobs", topicId },
            partitions: cluster.leaders.map((leaderId, partitionIndex) => ({ partitionIndex, leaderId })),
          },
        ],
      }))
      .on(findCoordinatorRequest, findCoordinatorResponse, () => ({
        coordinators: [{ key: "workers", nodeId: 0, host: "broker-0", port: 9092 }],
      }))
      .on(shareGroupHeartbeatRequest, shareGroupHeartbeatResponse, ({ subscribedTopicNames }) => ({
        memberEpoch: 1,
        heartbeatIntervalMs: 5000,
        assignment: subscribedTopicNames && {
          topicPartitions: [{ topicId, partitions: leaders.map((_, index) => index) }],
        },
      }))
      .on(shareFetchRequest, shareFetchResponse, async (request) => {
        if (cluster.fetchDelayMs > 0) await sleep(cluster.fetchDelayMs);
        return fetched(broker, request);
      })
      .on({ ...shareAcknowledgeRequest, highestVersion: acknowledgeVersion }, shareAcknowledgeResponse, (request) => {
        receive(broker, "acknowledge", request);
        const partitions = [{ partitionIndex: 0, errorCode: once("acknowledgeError") }];
        return { errorCode: once("sessionError"), responses: [{ topicId, partitions }] };
      });
    await scripted.listen();
  };
  const playing = async (): Promise<void> => {
    await Promise.all([start(0), start(1)]);
    await using kafka = new Kafka({ brokers: "broker-0,broker-1", world, logger: silentLogger });
    const refused: number[] = [];
    const consumer = kafka.shareConsumer({
      ...{ group: "workers", topics: "jobs", value: text, configureGroup: false },
      onRefused: (records) => void refused.push(...records.map(({ offset }) => offset)),
      ...options,
    });
    await producerFixture({ consumer, sleep, received, refused, cluster });
  };
  await simulation.settle(playing(), { eventsMax: 1_000_000 });
}

test("a share consumer sends acknowledgements with its next ShareFetch, or in a ShareAcknowledge after a delay", () =>
  play(async ({ consumer, sleep, received }) => {
    for await (const { value } of consumer) {
      if (value === "4") await sleep(200);
      if (value === "5") break;
    }
    await consumer.close();
    assert.deepEqual(received, [
      "0 fetch 0:",
      "0 fetch 1: accept 0-2",
      "0 acknowledge 2: accept 3-3",
      "0 acknowledge -1: accept 4-4, release 5-5",
    ]);
  }));

test("a share consumer resends acknowledgements that a broker failed to store", () =>
  play(async ({ consumer, received, refused, cluster }) => {
    for await (const record of consumer) {
      cluster.acknowledgeError = errorCode.COORDINATOR_NOT_AVAILABLE;
      record.accept();
      await consumer.flush();
      break;
    }
    assert.deepEqual(received, ["0 fetch 0:", "0 acknowledge 1: accept 0-0", "0 acknowledge 2: accept 0-0"]);
    assert.deepEqual(refused, []);
  }));

test("a share consumer that loses its share session drops its acquired records and starts a new session at once", () =>
  play(async ({ consumer, received, refused, cluster }) => {
    const seen: string[] = [];
    for await (const record of consumer) {
      seen.push(record.value);
      if (record.value === "3") break;
      cluster.sessionError = errorCode.SHARE_SESSION_NOT_FOUND;
      record.accept();
      await assert.rejects(consumer.flush(), { code: "SHARE_SESSION_NOT_FOUND" });
    }
    assert.deepEqual([seen, refused], [["0", "3"], [0]]);
    assert.deepEqual(received, ["0 fetch 0:", "0 acknowledge 1: accept 0-0", "0 fetch 0:"]);
  }));

test("a share consumer fetches from the new leader after a leader change", () =>
  play(async ({ consumer, received, cluster }) => {
    const seen: string[] = [];
    for await (const { value } of consumer) {
      seen.push(value);
      if (value === "2") cluster.leaders = [1];
      if (value === "3") break;
    }
    assert.deepEqual(seen, ["0", "1", "2", "3"]);
    assert.deepEqual(received, ["0 fetch 0:", "0 fetch 1: accept 0-2", "1 fetch 0:"]);
  }));

test("a share consumer in record_limit mode fetches from one broker at a time", () =>
  play(
    async ({ consumer, received }) => {
      const seen: string[] = [];
      for await (const { value } of consumer) if (seen.push(value) === 9) break;
      assert.deepEqual(received, ["0 fetch 0:", "1 fetch 0:", "0 fetch 1: accept 0-2"]);
    },
    { leaders: [0, 1], acquireMode: "record_limit", recordsMax: 3 },
  ));

test("a share consumer renews acquisition locks at half their timeout, until a record has been in progress too long", () =>
  play(
    async ({ consumer, sleep, received }) => {
      for await (const _ of consumer) {
        await sleep(2100);
        break;
      }
      const [, ...renewals] = received;
      assert(renewals.length >= 4, received.join("\n"));
      assert(renewals.slice(0, -1).every((line) => line.endsWith(": renew 0-2")));
      assert.match(renewals.at(-1) ?? "", /: release 0-2$/);
    },
    { handlerTimeoutMs: 1800 },
  ));

for (const fetchDelayMs of [lockMs, 2 * lockMs])
  test(`a share consumer soon renews the locks of a response that it reads after ${fetchDelayMs} ms`, () =>
    play(async ({ consumer, sleep, received, cluster }) => {
      cluster.fetchDelayMs = fetchDelayMs;
      for await (const _ of consumer) {
        await sleep(0.2 * lockMs);
        break;
      }
      assert.deepEqual(received, ["0 fetch 0:", "0 acknowledge 1: renew 0-2"]);
    }));

test("a share consumer that is not iterated releases prefetched records before their acquisition lock expires", () =>
  play(async ({ consumer, sleep, received }) => {
    for await (const _ of consumer) break;
    await sleep(lockMs);
    assert.deepEqual(received, ["0 fetch 0:", "0 acknowledge 1: release 0-0", "0 acknowledge 2: release 1-2"]);
  }));

test("if the broker cannot renew acquisition locks, a share consumer can acknowledge a record until its lock expires", () =>
  play(
    async ({ consumer, sleep, received, refused }) => {
      for await (const { value } of consumer) {
        if (value === "0") await sleep(0.8 * lockMs);
        else await sleep(0.4 * lockMs);
        if (value === "3") break;
      }
      await consumer.close();
      assert.deepEqual(refused, []);
      assert.deepEqual(received, [
        "0 fetch 0:",
        "0 acknowledge 1: accept 0-0",
        "0 fetch 2: accept 1-1",
        "0 acknowledge -1: release 3-5",
      ]);
    },
    { acknowledgeVersion: 1 },
  ));
