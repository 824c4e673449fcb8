/** One record, partition, topic or broker among several is refused, lost or slow. The others continue. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { KafkaError } from "../../kafka-error.ts";
import { withProducerFixture } from "../testing/producer-fixture.ts";

test("a record whose Produce response was lost is stored once, even if another partition rejects a record meanwhile", () =>
  withProducerFixture(async ({ cluster, kafka, sleep }) => {
    const [orders] = cluster.create("orders", [0]);
    cluster.create("bills", [0]);
    const producer = kafka.producer();
    for (const topic of ["orders", "bills"]) await producer.send(topic, { value: "first" });
    const lost = Promise.withResolvers<void>();
    let isLost = false;
    cluster.fault = ({ topic }) => {
      if (topic === "bills") return errorCode.INVALID_RECORD;
      if (isLost) return "stored";
      isLost = true;
      lost.resolve();
      return "response lost";
    };
    const order = producer.send("orders", { value: "an order" });
    await lost.promise;
    await sleep(20);
    await assert.rejects(producer.send("bills", { value: "refused" }), { code: "INVALID_RECORD" });
    assert.equal((await order).offset, 1);
    assert.deepEqual(orders?.log, ["first", "an order"]);
  }));

test("after a broker rejects a record, the producer keeps sending to that broker's partitions while another broker hangs", () =>
  withProducerFixture(async ({ cluster, kafka, timed }) => {
    cluster.create("orders", [0, 1]);
    const producer = kafka.producer();
    for (const partition of [0, 1]) await producer.send("orders", { partition, value: "first" });
    cluster.hanging.add(1);
    producer.send("orders", { partition: 1, value: "waits" });
    cluster.fault = ({ values }) => (values.includes("refused") ? errorCode.INVALID_RECORD : "stored");
    await assert.rejects(producer.send("orders", { partition: 0, value: "refused" }), { code: "INVALID_RECORD" });
    assert((await timed(producer.send("orders", { partition: 0, value: "next" }))) < 50);
  }));

test("a hanging broker does not block produce requests to other brokers during a metadata refresh", () =>
  withProducerFixture(
    async ({ cluster, kafka, sleep, timed }) => {
      cluster.create("orders", [0, 1]);
      const producer = kafka.producer();
      for (const partition of [0, 1]) await producer.send("orders", { partition, value: "first" });
      cluster.hanging.add(1);
      for (let count = 0; count < 10; count++) {
        await sleep(200);
        assert((await timed(producer.send("orders", { partition: 0, value: "next" }))) < 50);
      }
    },
    { metadataAgeMsMax: 100 },
  ));

test("a record for a missing topic does not block the producer's records for other topics", () =>
  withProducerFixture(async ({ cluster, kafka, timed }) => {
    cluster.create("orders", [0]);
    const producer = kafka.producer();
    await producer.send("orders", { value: "first" });
    const missing = producer.send("bills", { value: "too early" });
    assert((await timed(producer.send("orders", { value: "an order" }))) < 50);
    cluster.create("bills", [1]);
    assert.equal((await missing).offset, 0);
    const never = assert.rejects(producer.send("never", { value: "lost" }), { code: "TIMED_OUT" });
    assert((await timed(producer.send("orders", { value: "the next order" }))) < 50);
    await never;
  }));

test("a hanging broker does not use up the producer's buffer that other brokers need", () =>
  withProducerFixture(async ({ cluster, kafka, timed }) => {
    cluster.create("orders", [0, 1]);
    const producer = kafka.producer({ bufferBytes: 20_000, batchBytes: 2000, deliveryTimeoutMs: 5000 });
    for (const partition of [0, 1]) await producer.send("orders", { partition, value: "first" });
    cluster.hanging.add(1);
    const waiting = Array.from({ length: 100 }, () =>
      producer
        .send("orders", { partition: 1, value: "x".repeat(1000) })
        .catch((error: unknown) => KafkaError.is(error) && error.code),
    );
    for (let count = 0; count < 20; count++) {
      assert((await timed(producer.send("orders", { partition: 0, value: "y".repeat(1000) }))) < 50);
      assert((await timed(producer.send("orders", { value: "anywhere" }))) < 50, "without a key it goes elsewhere");
    }
    const ended = await timed(Promise.all(waiting));
    assert(ended <= 7000, `none takes longer than it may: ${ended} ms`);
    assert.deepEqual(new Set(await Promise.all(waiting)), new Set(["TIMED_OUT"]));
  }));

test("the producer's flush waits only for records that were sent before the flush", () =>
  withProducerFixture(async ({ cluster, kafka, sleep, timed }) => {
    cluster.create("orders", [0]);
    const producer = kafka.producer();
    let isOver = false;
    const sending = (async () => {
      while (!isOver) {
        producer.send("orders", { value: "one more" });
        await sleep(0.1);
      }
    })();
    await sleep(20);
    assert((await timed(producer.flush())) < 20);
    isOver = true;
    await sending;
    await producer.flush();
  }));

test("a send failure that the caller has handled is not thrown again by flush", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    cluster.create("orders", [0]);
    const producer = kafka.producer();
    cluster.fault = () => errorCode.INVALID_RECORD;
    const sent = [1, 2, 3].map((number) => producer.send("orders", { value: `${number}` }));
    await assert.rejects(producer.flush(), { code: "INVALID_RECORD" }, "nobody has asked");
    const again = [1, 2, 3].map((number) => producer.send("orders", { value: `${number}` }));
    await assert.rejects(again[0] ?? assert.fail(), { code: "INVALID_RECORD" });
    await Promise.allSettled([...sent, ...again]);
    await producer.flush();
  }));

test("a batch above the topic's max.message.bytes is split until its parts fit, and later batches are smaller", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const [orders] = cluster.create("orders", [0]);
    let refused = 0;
    cluster.fault = ({ sizeInBytes }) => {
      if (sizeInBytes <= 20_000) return "stored";
      refused++;
      return errorCode.MESSAGE_TOO_LARGE;
    };
    const producer = kafka.producer();
    const values = Array.from({ length: 1000 }, (_, index) => `${index} ${"x".repeat(100)}`);
    const sent = values.map((value) => producer.send("orders", { value }));
    const offsets = await Promise.all(sent.map(async (each) => (await each).offset));
    assert.deepEqual(orders?.log, values);
    assert.deepEqual(offsets, [...values.keys()]);
    assert.deepEqual((await Promise.all(sent)).length, 1000, "also when they are asked again");
    const refusedBefore = refused;
    await Promise.all(values.map((value) => producer.send("orders", { value })));
    assert.equal(refused, refusedBefore);
    const large = producer.send("orders", { value: "x".repeat(30_000) });
    producer.send("orders", { value: "small" });
    await assert.rejects(large, { code: "MESSAGE_TOO_LARGE" });
    await producer.flush();
    assert.equal(orders?.log.at(-1), "small");
  }));

test("a batch above the topic's max.message.bytes is also split if its first request was lost", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const [orders] = cluster.create("orders", [0]);
    let isLost = false;
    cluster.fault = ({ values }) => {
      if (isLost) return values.length > 2 ? errorCode.MESSAGE_TOO_LARGE : "stored";
      isLost = true;
      return "request lost";
    };
    const producer = kafka.producer();
    const values = ["a", "b", "c", "d", "e"];
    await Promise.all(values.map((value) => producer.send("orders", { value })));
    assert.deepEqual(orders?.log, values);
  }));

test("a record rejected by the broker does not fail the other records of its batch", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const [orders] = cluster.create("orders", [0]);
    cluster.fault = ({ values }) => {
      const bad = [...values.keys()].filter((index) => values[index]?.startsWith("bad"));
      return bad.length === 0 ? "stored" : bad;
    };
    const producer = kafka.producer();
    const sent = ["a", "bad", "b", "c", "bad too"].map((value) => producer.send("orders", { value }));
    const outcomes = await Promise.allSettled(sent);
    assert.deepEqual(
      outcomes.map(({ status }) => status === "fulfilled"),
      [true, false, true, true, false],
    );
    assert.deepEqual(orders?.log, ["a", "b", "c"]);
    await assert.rejects(sent[1] ?? assert.fail(), { code: "INVALID_RECORD", message: /it is bad/ });
    await producer.flush();
  }));

test("the producer starves no partition when the broker is slower than the application", () =>
  withProducerFixture(async ({ cluster, kafka, sleep }) => {
    const partitions = cluster.create("orders", Array(24).fill(0));
    const producer = kafka.producer({ requestBytesMax: 1000, batchBytes: 1000 });
    for (const { index } of partitions) await producer.send("orders", { partition: index, value: "first" });
    for (let round = 0; round < 40; round++) {
      for (const { index } of partitions) producer.send("orders", { partition: index, value: "x".repeat(800) });
      await sleep(0.5);
    }
    const counts = partitions.map(({ log }) => log.length);
    assert(Math.max(...counts) < 40, `the broker takes less than is sent: ${counts}`);
    assert(Math.min(...counts) > Math.max(...counts) / 2, `each partition has its turn: ${counts}`);
    await producer.flush();
  }));

for (const refused of [undefined, "12"])
  test(`100 batches of one partition take 20 round trips and keep their order${refused ? ", also if one is refused" : ""}`, () =>
    withProducerFixture(async ({ cluster, kafka, simulation }) => {
      const [jobs] = cluster.create("jobs", [0]);
      const producer = kafka.producer({ batchBytes: 1 });
      await producer.send("jobs", { value: "first" });
      cluster.fault = ({ values }) => (values[0] === refused ? errorCode.INVALID_RECORD : "stored");
      simulation.startCounting();
      const values = Array.from({ length: 100 }, (_, number) => String(number));
      await Promise.allSettled(values.map((value) => producer.send("jobs", { value })));
      assert.deepEqual(jobs?.log, ["first", ...values.filter((value) => value !== refused)]);
      const { roundTrips } = simulation.costs("producer");
      assert(roundTrips >= 20 && roundTrips <= (refused ? 24 : 20), `${roundTrips} round trips`);
    }));

test("a burst without idempotence keeps its order if the first batch is retried", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    const [jobs] = cluster.create("jobs", [0]);
    const producer = kafka.producer({ acks: 1, batchBytes: 1 });
    await producer.send("jobs", { value: "first" });
    let requests = 0;
    cluster.fault = () => (requests++ === 0 ? errorCode.NOT_LEADER_OR_FOLLOWER : "stored");
    await Promise.all(["a", "b", "c"].map((value) => producer.send("jobs", { value })));
    assert.deepEqual(jobs?.log, ["first", "a", "b", "c"]);
  }));

test("five batches that together take longer than the request timeout on a slow link are sent once", () =>
  withProducerFixture(async ({ cluster, kafka, network, timed }) => {
    cluster.create("jobs", [0]);
    Object.assign(network.conditions, { latencyUs: { min: 250_000, max: 250_000 }, windowBytes: 16_384 });
    const producer = kafka.producer();
    await producer.send("jobs", { value: "first" });
    const records = Array.from({ length: 5 }, () => ({ value: "x".repeat(500_000) }));
    assert((await timed(producer.send("jobs", records))) > 60_000);
    assert.equal(kafka.statistics().requestsFailed, 0);
  }));
