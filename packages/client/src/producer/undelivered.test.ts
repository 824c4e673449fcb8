/** The errors of a producer when no broker takes its records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { KafkaError } from "../kafka-error.ts";
import { int32 } from "../values/numbers.ts";
import { withProducerFixture } from "./testing/producer-fixture.ts";

test("the send of an undeliverable record and a waiting flush both reject with the error of the last attempt", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    cluster.create("orders", [0]);
    cluster.fault = () => "response lost";
    const deliveryTimeoutMs = 2000;
    const producer = kafka.producer({ deliveryTimeoutMs });
    const sending = producer.send("orders", { value: "a book" });
    const error: unknown = await producer.flush().catch((thrown: unknown) => thrown);
    assert(KafkaError.is(error) && error.code === "TIMED_OUT");
    await assert.rejects(async () => sending, error);
    const pattern = /^a batch for orders-0 timed out after 2000 ms: it was sent (\d+) times, the last error was: .+/;
    const attempts = Number(pattern.exec(error.message)?.[1]);
    assert(attempts > 1 && attempts <= 1 + deliveryTimeoutMs / 100, `${error.message}: attempts are 100 ms apart`);
  }));

test("the send of a list resolves in the list's order, and rejects for one bad record while the others are stored", () =>
  withProducerFixture(async ({ cluster, kafka }) => {
    cluster.create("orders", [0, 0]);
    const producer = kafka.producer({ value: int32 });
    const positionsOf = async (...records: { partition: number; value: number }[]) =>
      (await producer.send("orders", records)).map(({ partition, offset }) => `${partition}:${offset}`);
    const [first, second] = [0, 1].map((partition) => ({ partition, value: 1 }));
    assert.deepEqual(await positionsOf(), []);
    assert.deepEqual(await positionsOf(second!, first!, second!), ["1:0", "0:0", "1:1"]);
    await assert.rejects(positionsOf(first!, { partition: 0, value: 0.5 }, first!), { code: "BAD_VALUE" });
    await producer.flush();
    assert.deepEqual(await positionsOf(first!), ["0:3"]);
  }));

test("a failure that its sender gets from send or flush is counted, and only the others are logged as lost", async () => {
  const logged: unknown[] = [];
  const logger = {
    ...silentLogger,
    error: (_: string, { records }: Record<string, unknown> = {}) => void logged.push(records),
  };
  await withProducerFixture(
    async ({ cluster, kafka, sleep }) => {
      cluster.create("orders", [0]);
      const producer = kafka.producer({ value: int32, deliveryTimeoutMs: 2000 });
      await assert.rejects(async () => producer.send("orders", { value: 0.5 }), { code: "BAD_VALUE" });
      cluster.fault = () => "response lost";
      await assert.rejects(async () => producer.send("orders", [{ value: 1 }, { value: 2 }]), { code: "TIMED_OUT" });
      producer.send("orders", [{ value: 3 }, { value: 4 }]);
      await assert.rejects(producer.flush(), { code: "TIMED_OUT" });
      await sleep(1);
      assert.deepEqual(logged, []);

      producer.send("orders", { value: 0.5 });
      await sleep(1);
      assert.deepEqual(logged, [1]);
      assert.equal(kafka.statistics().recordsLost, 6);
    },
    { logger },
  );
});
