/**
 * The time limit for one broker among several: it applies to all requests to the broker together, and starts again when
 * the broker may be back.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { Deadline } from "../../cluster/deadline.ts";
import { KafkaError } from "../../kafka-error.ts";
import { BrokerTimeoutError, UnresponsiveBrokerTracker } from "./broker-timeouts.ts";

const callMs = 30_000;

function setUp(brokerTimeoutMs: number) {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("client");
  const brokerTimeouts = new UnresponsiveBrokerTracker(clock, brokerTimeoutMs);
  /** Returns how it ends, and after how long. */
  const reach = async (address: string, connect: (until: Deadline) => Promise<unknown>) => {
    const startedMs = simulation.nowMs;
    const reaching = brokerTimeouts.reach(address, new Deadline(clock, callMs), connect).then(
      () => "reached",
      (error: unknown) => (error instanceof BrokerTimeoutError ? error.error.message : `again: ${String(error)}`),
    );
    const end = await simulation.settle(reaching, { eventsMax: 100 });
    return [end, Math.round(simulation.nowMs - startedMs)];
  };
  const wait = (ms: number) => simulation.settle(new Deadline(clock, ms).sleep(ms), { eventsMax: 100 });
  return { reach, wait };
}

const hangs = (until: Deadline) => until.within(new Promise(() => {}), "no word");
const refuses = () => Promise.reject(new KafkaError("CONNECTION_FAILED", "nothing listens"));

test("admin requests to a broker that has timed out fail fast until it responds or ten seconds have passed", async () => {
  const { reach, wait } = setUp(2000);
  assert.deepEqual(await reach("a:1", hangs), ["no word in 2000 ms", 2000]);
  assert.deepEqual(await reach("a:1", hangs), ["no word in 2000 ms", 0]);
  assert.deepEqual(await reach("b:1", hangs), ["no word in 2000 ms", 2000], "another broker has its own time");
  assert.deepEqual(await reach("a:1", async () => {}), ["reached", 0]);
  assert.deepEqual(await reach("a:1", hangs), ["no word in 2000 ms", 2000]);
  await wait(10_000);
  assert.deepEqual(await reach("a:1", hangs), ["no word in 2000 ms", 2000]);
});

test("an admin request retries a broker that refuses connections until the broker timeout, then reports the refusal", async () => {
  const { reach, wait } = setUp(2000);
  assert.deepEqual(await reach("a:1", refuses), ["again: KafkaError: nothing listens", 0]);
  await wait(1500);
  assert.deepEqual(await reach("a:1", hangs), ["nothing listens", 500]);
});

test("without brokerTimeoutMs, an admin call may wait for one broker for the call's whole timeout", async () => {
  const { reach } = setUp(Number.POSITIVE_INFINITY);
  assert.deepEqual(await reach("a:1", hangs), ["again: KafkaError: no word in 30000 ms", callMs]);
});
