/** Every message in every version, compared with the bytes that Kafka's own classes produce. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadAllMessageCodecs } from "../tools/all-codecs.ts";
import { readGoldenVectors } from "../tools/golden-vectors.ts";
import { copyRecordsFields, defaultStructValue } from "../tools/schema-values.ts";
import { decodeMessage, encodeMessage } from "./codec.ts";

const codecs = await loadAllMessageCodecs();
const vectors = readGoldenVectors();

test("the 1,496 golden vectors cover every Kafka message except SubscriptionInfoData", () => {
  assert.equal(vectors.length, 1496);
  const covered = new Set(vectors.map(({ schema }) => schema.name));
  const missing = [...codecs.values()].filter(({ schema }) => !covered.has(schema.name));
  const ofKafka = missing.filter(({ schema }) => schema.source !== "own-rpc.jsonl");
  const withVersions = ofKafka.filter(({ schema }) => schema.versions.highest >= schema.versions.lowest);
  assert.deepEqual(
    withVersions.map(({ schema }) => schema.name),
    ["SubscriptionInfoData"],
  );
});

test("every golden vector of a Kafka message decodes to its recorded value, with defaults for absent fields", () => {
  for (const { schema, version, value, bytes } of vectors) {
    const { codec } = codecs.get(schema.name) ?? assert.fail(schema.name);
    const decoded = decodeMessage(codec, version, bytes, { refuseTrailing: true });
    copyRecordsFields(schema.root, value.complete, decoded);
    assert.deepEqual(decoded, value.complete, `${schema.name} version ${version}`);
  }
});

test("every golden vector of a Kafka message encodes to its recorded bytes", () => {
  for (const { schema, version, value, bytes } of vectors) {
    const { codec } = codecs.get(schema.name) ?? assert.fail(schema.name);
    const decoded = decodeMessage(codec, version, bytes);
    copyRecordsFields(schema.root, value.given, decoded);
    copyRecordsFields(schema.root, value.complete, decoded);
    const what = `${schema.name} version ${version}`;
    assert.equal(encodeMessage(codec, version, value.given).toString("hex"), bytes.toString("hex"), what);
    assert.equal(encodeMessage(codec, version, value.complete).toString("hex"), bytes.toString("hex"), what);
  }
});

test("a message with only default values decodes to the defaults of its schema", () => {
  for (const { schema, codec } of codecs.values()) {
    for (let version = schema.versions.lowest; version <= schema.versions.highest; version++) {
      const decoded = decodeMessage(codec, version, encodeMessage(codec, version, {}), { refuseTrailing: true });
      assert.deepEqual(decoded, defaultStructValue(schema.root), `${schema.name} version ${version}`);
    }
  }
});
