/** The bytes of values without a schema under a producer's schema. They must not differ between releases. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { logicalTypeNames } from "../../connector/values/logical-names.ts";
import { RegistryConverter } from "./registry-converter.ts";
import type { RegistryFormat } from "./schema-writers.ts";

const prefixLength = 5;
const registry = new FakeRegistry();
const world = createRealWorld({ logger: silentLogger });
let port = 0;
before(async () => {
  port = await registry.listen(world);
});
after(() => registry.close());

/** Returns the bytes after the prefix, and asserts that no other version was needed. */
async function write(format: Omit<RegistryFormat, "isOpen">, schema: string, value: object): Promise<string> {
  const topic = `topic-${registry.versions.length}`;
  const id = registry.add(`${topic}-value`, schema, { schemaType: format.type });
  const converter = new RegistryConverter(
    {
      registry: { url: `http://127.0.0.1:${port}` },
      format: { ...format, isOpen: true },
      replacesNull: true,
      registers: true,
      normalizes: false,
      strategy: "TopicNameStrategy",
    },
    { isKey: false, world },
  );
  const bytes = Buffer.from((await converter.toBytes(topic, { value })) ?? []);
  assert.equal(bytes.readUInt32BE(1), id);
  return bytes.toString(format.type === "JSON" ? "utf8" : "hex", prefixLength);
}

const writeJson = (property: object, v: unknown, decimals: RegistryFormat["decimals"] = "bytes"): Promise<string> =>
  write({ type: "JSON", decimals }, JSON.stringify({ type: "object", properties: { v: property } }), { v });

const number = { type: "number" };
const nullable = (schema: object): object => ({ oneOf: [{ type: "null" }, schema] });

test("a JSON property with the title of a Connect time and no single type gets its number", async () => {
  for (const title of [logicalTypeNames.date, logicalTypeNames.time, logicalTypeNames.timestamp])
    for (const property of [{ title }, nullable({ title }), { title, type: ["integer", "string"] }])
      assert.equal(await writeJson(property, 300), '{"v":300}');
  assert.equal(await writeJson({ title: logicalTypeNames.date }, null), '{"v":null}');
});

test("a JSON property with the title of Connect's Decimal follows decimal.format, unless it has a type", async () => {
  const decimal = { title: logicalTypeNames.decimal, "connect.parameters": { scale: "2" } };
  assert.equal(await writeJson(decimal, 1.25), '{"v":"fQ=="}');
  for (const v of [1.5, 1.255]) assert.equal(await writeJson(decimal, v, "number"), `{"v":${v}}`);
  assert.equal(await writeJson({ ...decimal, ...nullable(number) }, 1.25), '{"v":1.25}');
  assert.equal(await writeJson({ ...decimal, ...nullable({ type: "string" }) }, 1.25), '{"v":"fQ=="}');
  await assert.rejects(writeJson(decimal, 1.255), /more digits/);
});

test("a decimal that is a JSON number keeps its own digits, whatever the scale of its schema", async () => {
  for (const parameters of [undefined, { scale: "2", "connect.decimal.precision": "4" }]) {
    const decimal = { ...number, title: logicalTypeNames.decimal, "connect.parameters": parameters };
    for (const v of [1, 1.5, "1.50", -1.255, 123456.5])
      assert.equal(await writeJson(nullable(decimal), v, "number"), `{"v":${v}}`);
    await assert.rejects(writeJson(decimal, "NaN", "number"), /is not a decimal/);
  }
});

test("a JSON integer whose only alternative is a number gets a double beyond 2^53, but no fraction", async () => {
  const property = { type: "integer", oneOf: [number] };
  assert.equal(await writeJson(property, 1e21), '{"v":1e+21}');
  assert.equal(await writeJson(property, 2n ** 53n + 1n), '{"v":9007199254740993}');
  await assert.rejects(writeJson(property, 1.5), /must be integer/);
});

test("a null property that a JSON object of numbers does not name is omitted", async () => {
  const listed = { type: "object", properties: {}, additionalProperties: number };
  assert.equal(await writeJson(listed, { a: null, b: 1 }), '{"v":{"b":1}}');
  assert.equal(await writeJson({ type: "object", patternProperties: { ".*": number } }, { a: null }), '{"v":{}}');
});

test("a null in a JSON map or free-form object is kept or refused", async () => {
  for (const keywords of [{}, { properties: {}, additionalProperties: nullable(number) }])
    assert.equal(await writeJson({ type: "object", ...keywords }, { a: null }), '{"v":{"a":null}}');
  await assert.rejects(writeJson({ type: "object", additionalProperties: number }, { a: null }), /must be number/);
});

test("a JSON map that also has patternProperties gets its entries", async () => {
  const property = { type: "object", additionalProperties: number, patternProperties: { "^a": { minimum: 0 } } };
  assert.equal(await writeJson(property, { a: 1, b: -1 }), '{"v":{"a":1,"b":-1}}');
});

test("a null property that a Protobuf wrapper does not name is omitted", async () => {
  const schema = `syntax = "proto3"; import "google/protobuf/wrappers.proto";
    message R { google.protobuf.Int64Value v = 1; }`;
  assert.equal(
    await write({ type: "PROTOBUF", decimals: "bytes" }, schema, { v: { value: 7, a: null } }),
    "000a020807",
  );
});
