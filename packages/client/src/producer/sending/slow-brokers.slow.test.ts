/**
 * Brokers that are down, slow or throttle: each record has its own timeout, and only delays records for the same
 * broker.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findCoordinatorRequest } from "@samsa/protocol/messages/find-coordinator-request";
import { findCoordinatorResponse } from "@samsa/protocol/messages/find-coordinator-response";
import { offsetCommitRequest } from "@samsa/protocol/messages/offset-commit-request";
import { offsetCommitResponse } from "@samsa/protocol/messages/offset-commit-response";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { commitOffsets } from "../../offsets/group-offsets.ts";
import type { Producer } from "../producer.ts";
import { withProducerFixture } from "../testing/producer-fixture.ts";

type AnyProducer = Producer<string | Uint8Array | null, string | Uint8Array | null>;

interface Sent {
  readonly error: unknown;
  readonly tookMs: number;
}

/** Sends a record each 10 ms. */
async function sendFor(
  ms: number,
  { producer, value, sleep }: { producer: AnyProducer; value: string; sleep: (ms: number) => Promise<void> },
  nowMs: () => number,
): Promise<Sent[]> {
  const sent: Promise<Sent>[] = [];
  for (const endMs = nowMs() + ms; nowMs() < endMs; await sleep(10)) {
    const startedMs = nowMs();
    const ended = (error?: unknown) => ({ error, tookMs: nowMs() - startedMs });
    sent.push(producer.send("orders", { value: `${sent.length} ${value}` }).then(() => ended(), ended));
  }
  return Promise.all(sent);
}

test("an outage longer than deliveryTimeoutMs fails only the records whose own timeout has expired", () =>
  withProducerFixture(async ({ cluster, kafka, sleep }) => {
    const [orders] = cluster.create("orders", [0]);
    const { clock } = kafka.cluster.world;
    const producer = kafka.producer({ deliveryTimeoutMs: 10_000 });
    await producer.send("orders", { value: "first" });
    cluster.fault = () => "request lost";
    void sleep(10_600).then(() => {
      cluster.fault = () => "stored";
    });
    const sent = await sendFor(12_000, { producer, value: "x", sleep }, () => clock.monotonicMs());
    const failed = sent.filter(({ error }) => error !== undefined);
    assert(failed.length > 40 && failed.length < 80, `${failed.length} of ${sent.length} failed`);
    for (const { error, tookMs } of failed) {
      assert(KafkaError.is(error) && error.code === "TIMED_OUT");
      assert(tookMs > 9900 && tookMs < 10_100, `a record failed after ${tookMs} ms`);
    }
    assert.equal(orders?.log.length, 1 + sent.length - failed.length, "what has failed is not sent");
    await kafka.close();
  }));

test("a broker that responds slowly still receives all records that the producer has queued for it", () =>
  withProducerFixture(async ({ cluster, kafka, sleep }) => {
    cluster.create("orders", [0]);
    const { clock } = kafka.cluster.world;
    const producer = kafka.producer({ deliveryTimeoutMs: 10_000 });
    await producer.send("orders", { value: "first" });
    cluster.fault = () => "request lost";
    void sleep(9500).then(() => {
      cluster.fault = () => "stored";
      cluster.pace = () => ({ respondAfterMs: 1200 });
    });
    const sent = await sendFor(30_000, { producer, value: "x", sleep }, () => clock.monotonicMs());
    const failed = sent.filter(({ error }) => error !== undefined).length;
    assert(failed < sent.length / 4, `${failed} of ${sent.length} failed`);
    await kafka.close();
  }));

test("a throttled producer's records are stored once and in order, also without idempotence", () =>
  withProducerFixture(
    async ({ cluster, kafka }) => {
      const [orders] = cluster.create("orders", [0]);
      cluster.pace = () => ({ throttleTimeMs: 3000 });
      const producer = kafka.producer({ acks: 1, batchBytes: 100 });
      const values = Array.from({ length: 20 }, (_, number) => `#${number}`);
      await Promise.all(values.map((value) => producer.send("orders", { value })));
      assert.deepEqual(orders?.log, values);
      assert.equal(kafka.statistics().retries, 0);
      await kafka.close();
    },
    { requestTimeoutMs: 1000 },
  ));

test("with acks 0, a record counts against the producer's buffer until its bytes are written to the socket", () =>
  withProducerFixture(async ({ cluster, kafka, network, sleep }) => {
    const [orders] = cluster.create("orders", [0]);
    const producer = kafka.producer({ acks: 0, bufferBytes: 2_000_000 });
    await producer.send("orders", { value: "first" });
    network.partition("producer", "broker-0");
    let arrived = 0;
    const value = Buffer.alloc(100_000);
    const sent = Array.from({ length: 100 }, () => producer.send("orders", { value }).then(() => void arrived++));
    const refused = sent.slice(70);
    const outcomes = Promise.allSettled(sent);
    await sleep(1000);
    assert(arrived < 10, `${arrived} records count as sent`);
    for (const each of refused) await assert.rejects(each, { message: /waiting for memory \(bufferBytes\)/ });
    network.healAll();
    const count = (await outcomes).filter(({ status }) => status === "fulfilled").length;
    await producer.flush().catch(() => {});
    await kafka.close();
    // What has left may still be on its way.
    for (let tries = 0; tries < 100 && orders?.log.length !== 1 + count; tries++) await sleep(10);
    assert.equal(orders?.log.length, 1 + count);
  }));

test("a Produce request that waits for followers blocks neither other requests nor offset commits", () =>
  withProducerFixture(async ({ cluster, kafka, timed }) => {
    cluster.create("orders", [0]);
    cluster.brokers[0]
      ?.on(findCoordinatorRequest, findCoordinatorResponse, ({ coordinatorKeys }) => ({
        coordinators: coordinatorKeys.map((key) => ({ key, nodeId: 0, host: "broker-0", port: 9092 })),
      }))
      .on(offsetCommitRequest, offsetCommitResponse, ({ topics }) => ({
        topics: topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex })),
        })),
      }));
    const producer = kafka.producer();
    await producer.send("orders", { value: "first" });
    cluster.pace = () => ({ respondAfterMs: 5000 });
    const slow = producer.send("orders", { value: "slow" });
    const group = { groupId: "readers", memberId: "", instanceId: null, generation: -1 };
    const commit = () => ({ group, offsets: [{ topic: "orders", partition: 0, offset: 1 }], isAwaited: true });
    const deadline = new Deadline(kafka.cluster.world.clock, 10_000);
    assert((await timed(commitOffsets(kafka.cluster, commit, deadline))) < 50);
    assert((await timed(kafka.admin().topics.list())) < 50);
    await slow;
    await kafka.close();
  }));
