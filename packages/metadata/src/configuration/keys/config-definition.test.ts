/**
 * Keys, types and valid values match Kafka's ConfigDef (testdata/kafka-values.jsonl has its results for the same
 * texts).
 */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { type ConfigScope, configKeysOfScope } from "./config-definition.ts";
import { formatConfigValue, formatJavaDouble, parseConfigText } from "./config-value.ts";

const scopes: ConfigScope[] = [
  "broker",
  "topic",
  "group",
  "client-metrics",
  "quota",
  "producer",
  "consumer",
  "admin",
  "streams",
];

interface KafkaResult {
  scope: ConfigScope;
  name: string;
  text: string;
  value?: string;
  error?: string;
}

test("every config key has a known type and validator, and its default is valid", () => {
  let count = 0;
  for (const scope of scopes) {
    for (const key of configKeysOfScope(scope).values()) {
      count++;
      if (key.defaultText === null) continue;
      const parsed = key.parse(key.defaultText);
      assert.equal(parsed.error, undefined, key.name);
      assert.equal(formatConfigValue(key.type, parsed.value ?? null), key.defaultText, key.name);
    }
  }
  assert(count > 800);
});

test("config values are parsed, formatted and rejected as in Kafka", () => {
  const lines = readFileSync(join(import.meta.dirname, "testdata/kafka-values.jsonl"), "utf8")
    .trim()
    .split("\n");
  assert(lines.length > 900);
  for (const line of lines) {
    const { scope, name, text, ...expected } = JSON.parse(line) as KafkaResult;
    const key = configKeysOfScope(scope).get(name);
    assert(key !== undefined, name);
    const parsed = key.parse(text);
    const response =
      parsed.error === undefined ? { value: formatConfigValue(key.type, parsed.value) } : { error: parsed.error };
    assert.deepEqual(response, expected, `${name}=${text}`);
  }
});

test("duplicate entries of a LIST config are removed before validation", () => {
  const parsed = configKeysOfScope("topic").get("cleanup.policy")?.parse("compact, compact");
  assert.deepEqual(parsed, { value: ["compact"] });
  const repeated = configKeysOfScope("topic").get("leader.replication.throttled.replicas")?.parse("0:1,0:1");
  assert.deepEqual(repeated, { value: ["0:1", "0:1"] });
});

test("a LONG config above 2^53 keeps its exact value", () => {
  assert.deepEqual(parseConfigText({ name: "k", type: "LONG" }, "9223372036854775807"), { value: 2n ** 63n - 1n });
  assert.deepEqual(parseConfigText({ name: "k", type: "LONG" }, "9007199254740991"), { value: 2 ** 53 - 1 });
});

test("DOUBLE configs are formatted as in Java", () => {
  const shown = [
    [0, "0.0"],
    [-0, "-0.0"],
    [1, "1.0"],
    [0.001, "0.001"],
    [0.0005, "5.0E-4"],
    [1e7, "1.0E7"],
    [12345678.5, "1.23456785E7"],
    [Number.MAX_VALUE, "1.7976931348623157E308"],
    [Number.POSITIVE_INFINITY, "Infinity"],
    [Number.NaN, "NaN"],
  ] as const;
  for (const [value, text] of shown) assert.equal(formatJavaDouble(value), text);
});

test("a LIST config with a limit of five entries rejects six", () => {
  const key = configKeysOfScope("streams").get("rack.aware.assignment.tags");
  assert.equal(key?.parse("a,b,c,d,e").error, undefined);
  assert.match(key?.parse("a,b,c,d,e,f").error ?? "", /exceeds maximum list size of \[5\]/);
});
