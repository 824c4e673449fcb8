/** The decimals and times that sinks get from a producer's JSON Schema. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import type { Data } from "../../connector/index.ts";
import { logicalTypeNames } from "../../connector/values/logical-names.ts";
import { RegistryConverter } from "./registry-converter.ts";

const registry = new FakeRegistry();
const world = createRealWorld({ logger: silentLogger });
let converter: RegistryConverter;
before(async () => {
  converter = new RegistryConverter(
    {
      registry: { url: `http://127.0.0.1:${await registry.listen(world)}` },
      format: { type: "JSON", decimals: "bytes", isOpen: true },
      replacesNull: false,
      registers: false,
      normalizes: false,
      strategy: "TopicNameStrategy",
    },
    { isKey: false, world },
  );
});
after(() => registry.close());

async function read(property: object, v: unknown): Promise<Data> {
  const schema = JSON.stringify({ type: "object", properties: { v: property } });
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(registry.add("topic-value", schema, { schemaType: "JSON" }), 1);
  return await converter.fromBytes("topic", Buffer.concat([prefix, Buffer.from(JSON.stringify({ v }))]));
}

const nullable = (schema: object): object => ({ oneOf: [{ type: "null" }, schema] });
const decimal = { title: logicalTypeNames.decimal, "connect.parameters": { scale: "2" } };
/** Confluent's converter declares a number, also if it writes base64. */
const confluentDecimal = { ...decimal, type: "number", "connect.type": "bytes" };

test("a decimal is read from base64 and from a number, whichever type its JSON Schema names", async () => {
  const outer = { ...decimal, ...nullable({ type: "number" }) };
  for (const items of [confluentDecimal, nullable(confluentDecimal), { ...decimal, type: "string" }, decimal, outer]) {
    const { schema, value, loss } = await read({ type: "array", items }, ["fQ==", "1234", 1.5]);
    assert.deepEqual(value, { v: ["1.25", "-26588.24", "1.50"] });
    assert.equal(schema?.fields?.[0]?.items?.name, logicalTypeNames.decimal);
    assert.equal(loss, undefined);
  }
});

test("a decimal whose JSON Schema has the precision 0 is read with its scale", async () => {
  const parameters = { scale: "2", "connect.decimal.precision": "0" };
  const { value } = await read({ ...confluentDecimal, "connect.parameters": parameters }, "fQ==");
  assert.deepEqual(value, { v: "1.25" });
});

test("a decimal of Confluent's converter is reported if it stays base64 in a union", async () => {
  const union = { oneOf: [confluentDecimal, { type: "boolean" }] };
  assert.match(String((await read(union, "1234")).loss), /stay base64/);
  assert.equal((await read(union, 1234)).loss, undefined);
});

test("a JSON property with the title of a Connect time is a time, also without the type integer", async () => {
  for (const title of [logicalTypeNames.date, logicalTypeNames.time, logicalTypeNames.timestamp])
    for (const keywords of [{}, nullable({ type: "integer" }), { type: "number" }]) {
      const { schema, value } = await read({ title, ...keywords }, 300);
      assert.deepEqual([schema?.fields?.[0]?.name, value], [title, { v: 300 }]);
    }
});
