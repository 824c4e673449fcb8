/** Options are compared with the table, and the error names the wrong option. */
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { Deadline } from "./cluster/deadline.ts";
import { Kafka } from "./kafka.ts";

const brokers = "127.0.0.1:9092";

describe("an invalid option is rejected with its name", () => {
  for (const [options, expected] of [
    [undefined, /new Kafka expects an object with options, not undefined/],
    [{}, /brokers is missing; expected a broker address such as "localhost:9092"/],
    [{ brokers: undefined }, /brokers is missing/],
    [{ brokers: 9092 }, /brokers is 9092/],
    [{ brokers: [{ host: "a" }] }, /brokers/],
    [{ brokers, timeoutMs: "5s" }, /timeoutMs is "5s"; expected a number of at least 0/],
    [{ brokers, timeoutMs: Number.NaN }, /timeoutMs is NaN/],
    [{ brokers, requestTimeoutMs: -1 }, /requestTimeoutMs is -1/],
    [{ brokers, clientId: 7 }, /clientId is 7; expected a string/],
    [{ brokers, tls: "yes" }, /tls is "yes"/],
    [{ brokers, sasl: { mechanism: "GSSAPI" } }, /mechanism is "GSSAPI"; expected one of "PLAIN"/],
    [{ brokers, sasl: { mechanism: "PLAIN", username: "a" } }, /password is missing/],
    [{ brokers, sasl: { mechanism: "PLAIN", username: "a", password: 1234 } }, /password is a number; expected/],
  ] as const) {
    test(`the client options ${JSON.stringify(options)} are rejected with BAD_OPTION`, () => {
      assert.throws(() => new Kafka(options as never), { code: "BAD_OPTION", message: expected });
    });
  }
});

test("undefined and null select a client option's default, and an unknown option is refused", async () => {
  await new Kafka({ brokers, timeoutMs: undefined, requestTimeoutMs: null, other: undefined } as never).close();
  const create = (options: object) => () => new Kafka({ brokers, ...options });
  assert.throws(create({ clientid: "a" }), { message: "new Kafka has no option clientid; did you mean clientId?" });
  assert.throws(create({ retries: 5 }), /has no option retries; expected one of brokers, /);
  await create({ tls: { honorCipherOrder: true } })().close();
});

test("consumers, sends and commits refuse an unknown option", async () => {
  await using kafka = new Kafka({ brokers, logger: silentLogger });
  const orders = kafka.topic("orders");
  assert.throws(() => orders.consumer({ groupId: "billing" } as never), /no option groupId; did you mean group\?/);
  const partitions = [{ topic: "orders", partition: 0, ofset: 5 }];
  assert.throws(() => kafka.consumer({ partitions }), { code: "BAD_OPTION" });
  await assert.rejects(async () => orders.send({ value: "a" }, { key: "b" } as never), /send has no option key/);
  const committing = orders.consumer({ group: "billing" }).commit(undefined, { timeout: 5 } as never);
  await assert.rejects(committing, /did you mean timeoutMs/);
});

test("the client rejects an invalid timeoutMs or signal, and caps the time that is left at three weeks", () => {
  const { clock } = createSimulation({ seed: 1 }).world("client");
  for (const timeoutMs of [Number.NaN, -1, "5", undefined])
    assert.throws(() => new Deadline(clock, timeoutMs as never), { code: "BAD_OPTION", message: /timeoutMs/ });
  assert.throws(() => new Deadline(clock, 1, {} as never), { code: "BAD_OPTION", message: /signal/ });
  assert(new Deadline(clock, Number.POSITIVE_INFINITY).leftMs < 2 ** 31);
});

test("a deadline without a timeout has not expired after a month, so the loops of a worker still sleep", async () => {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("client");
  const deadline = new Deadline(clock, Number.POSITIVE_INFINITY);
  const [startMs, dayMs] = [clock.monotonicMs(), 86_400_000];
  for (let day = 0; day < 30; day++) await simulation.settle(deadline.sleep(dayMs), { eventsMax: 10 });
  assert.equal(Math.round((clock.monotonicMs() - startMs) / dayMs), 30);
  assert(!deadline.isOver);
});

test("the client option ssl without tls is refused, because the connection would not be encrypted", () => {
  assert.throws(() => new Kafka({ brokers, ssl: true } as never), { code: "BAD_OPTION", message: /use tls/ });
});
