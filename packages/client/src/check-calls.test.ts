/** The errors for invalid calls, and which calls are valid. tools/call-shapes tests that every function has a check. */
import assert from "node:assert/strict";
import { after, describe, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { Kafka, type KafkaOptions } from "./index.ts";

const world = createSimulation({ seed: 1 }).world("client");
const kafka = new Kafka({ brokers: "nowhere", world, logger: silentLogger });
const { topics, acls, users } = kafka.admin();
const consumer = kafka.consumer({ group: "readers", topics: "orders" });
after(() => kafka.close());

const rule = { resourceType: "TOPIC", resourceName: "orders", principal: "User:ann" };
const calls: Readonly<Record<string, readonly [call: () => Promise<unknown>, expected: RegExp]>> = {
  "a name in place of a list": [() => topics.create("orders" as never), /topics is "orders"; expected a list$/],
  "a number in a list of names": [() => topics.delete(["orders", 5 as never]), /names\[1\] is 5; expected a string$/],
  "a misspelt field": [
    () => acls.create([{ ...rule, opration: "READ" } as never]),
    /acls\[0\]\.operation is missing; expected one of .*; opration is unknown$/,
  ],
  "a misspelt optional field": [
    () => topics.create([{ name: "orders", partitons: 3 } as never]),
    /topics\[0\] has no field partitons; did you mean partitions\?$/,
  ],
  "a setting beside the fields of a topic": [
    () => topics.create([{ name: "orders", retentionMs: 3 } as never]),
    /has no field retentionMs; expected one of name, partitions, /,
  ],
  "an unknown option": [() => topics.list({ timeout: 5 } as never), /no field timeout; did you mean timeoutMs\?$/],
  "a password that is not a string": [
    () => users.alter([{ name: "ann", mechanism: "SCRAM-SHA-256", password: 1234 as never }]),
    /password is a number; expected a string$/,
  ],
  "neither offset nor timestamp for a seek": [
    () => consumer.seek({ topic: "orders", partition: 0 } as never),
    /consumer\.seek: to needs one of offset, timestamp$/,
  ],
  "no record to commit": [() => consumer.commit(5 as never), /consumer\.commit: records is 5; expected a record/],
};

describe("a call with invalid arguments is rejected with BAD_OPTION", () => {
  for (const [name, [call, message]] of Object.entries(calls))
    test(`a client call with ${name} is rejected with BAD_OPTION`, () =>
      assert.rejects(call(), { code: "BAD_OPTION", message }));
});

test("a position may have the other fields of a record", () =>
  assert.rejects(
    consumer.seek({ topic: "orders", partition: 0, offset: 1, key: "ann", headers: {} } as never),
    ({ message }) => !message.includes("has no field"),
  ));

describe("invalid broker addresses are rejected", () => {
  const create = (options: KafkaOptions) => new Kafka({ world, logger: silentLogger, ...options });
  for (const brokers of ["https://host:443", "amqp://host:1"])
    test(`the broker address ${brokers} is rejected for its scheme`, () =>
      assert.throws(() => create({ brokers }), { code: "BAD_OPTION", message: /only supports Kafka's protocol/ }));
  test("an SSL:// address without the option tls is rejected", async () => {
    const brokers = "SASL_SSL://host:9093";
    assert.throws(() => create({ brokers }), { code: "BAD_OPTION", message: /requires the option tls: true/ });
    await create({ brokers, tls: true }).close();
  });
  test("the client accepts broker addresses in the format of a broker's listeners setting", () =>
    create({ brokers: "PLAINTEXT://host:9092,OUTSIDE://[::1]:9094,kafka://host" }).close());
});
