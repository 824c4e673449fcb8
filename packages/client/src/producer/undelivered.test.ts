/** The errors of a producer when no broker takes its records. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KafkaError } from "../kafka-error.ts";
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
