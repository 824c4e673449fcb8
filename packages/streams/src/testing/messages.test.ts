/** What errors and warnings say about the program. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { silentLogger } from "@samsa/env";
import { Builder, test as drive, json, type StepError, text, type ValueType } from "../index.ts";

test("a StepError names the call with its line, keeps the generated step, and prints the record as text", () => {
  const builder = new Builder({ key: text, value: json() });
  builder.stream("scans").mapValues(() => assert.fail("no depot"));
  assert.throws(
    () =>
      drive(builder)
        .topic("scans")
        .send({ key: "p1", value: { kilos: 2 } }),
    (error: StepError) => {
      assert.equal(error.message, "mapValues (messages.test.ts:10) failed at offset 0 of scans-0: no depot");
      assert.equal(error.step, "KSTREAM-MAPVALUES-0000000001");
      assert.equal(String(error.record?.key), "p1");
      assert.match(inspect(error), /key: 'p1', value: '{"kilos":2}'/);
      assert.doesNotMatch(inspect(error), /Buffer/);
      return true;
    },
  );
});

function warningsOf(at: unknown, value: ValueType<unknown>): string[] {
  const warnings: string[] = [];
  const builder = new Builder({ key: text, value });
  const scans = builder.stream("scans", { value: text }).mapValues(() => ({ scan: { at } }));
  scans
    .repartition({ name: "all" })
    .mapValues(() => ({ last: at }))
    .toTable({ store: "latest" });
  const driver = drive(builder, {
    logger: { ...silentLogger, warn: (message: string) => void warnings.push(message) },
  });
  for (const key of ["a", "b"]) driver.topic("scans").send({ key, value: "" });
  return warnings;
}

test("a Date that a store or a repartition topic returns as a string gets one warning with its field", () => {
  const [ofTopic = "", ofStore = "", ...others] = warningsOf(new Date(0), json());
  assert.match(ofTopic, /^The field scan.at is a Date, but comes back from the topic .*all-repartition as a string/);
  assert.match(ofStore, /^The field last is a Date, but comes back from the store latest/);
  assert.deepEqual(others, []);
});

test("a time as a string, and a Date that its type revives, get no warning", () => {
  assert.deepEqual(warningsOf(new Date(0).toISOString(), json()), []);
  const decode = (bytes: Buffer): unknown =>
    JSON.parse(String(bytes), (_, part) => (typeof part === "string" ? new Date(part) : part));
  assert.deepEqual(warningsOf(new Date(0), { encode: JSON.stringify, decode }), []);
});
