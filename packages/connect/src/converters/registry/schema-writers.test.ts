/** Several tasks and other producers that register versions of one subject. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import type { Schema } from "../../connector/index.ts";
import { RegistryConverter } from "./registry-converter.ts";
import type { RegistryFormat } from "./schema-writers.ts";

const registry = new FakeRegistry();
const warnings: string[] = [];
const world = createRealWorld({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
let port = 0;
before(async () => {
  port = await registry.listen(world);
});
after(() => registry.close());

/** Returns a function that writes a value and reads it again. */
function createTask(type: RegistryFormat["type"], topic: string, registryPort = port) {
  const converter = new RegistryConverter(
    {
      registry: { url: `http://127.0.0.1:${registryPort}` },
      format: { type, decimals: "bytes", isOpen: true },
      replacesNull: true,
      registers: true,
      normalizes: false,
      strategy: "TopicNameStrategy",
    },
    { isKey: false, world },
  );
  return async (value: object, schema?: Schema): Promise<unknown> =>
    (await converter.fromBytes(topic, await converter.toBytes(topic, { schema, value }))).value;
}

const structOf = (field: string, type: Schema["type"]): Schema => ({ type: "struct", fields: [{ field, type }] });

test("a value without a schema keeps its fields if a version is registered while the task reads the newest one", async () => {
  const add = (...names: string[]): number => {
    const fields = names.map((name) => ({ name, type: "string" }));
    return registry.add("replaced-value", JSON.stringify({ type: "record", name: "Row", fields }));
  };
  add("a", "b");
  let lookups = 0;
  registry.intercept = ({ path }) => {
    if (path.endsWith("replaced-value/versions/latest") && ++lookups === 2) add("a");
    return undefined;
  };
  assert.deepEqual(await createTask("AVRO", "replaced")({ a: "1", b: "2" }), { a: "1", b: "2" });
});

for (const type of ["AVRO", "JSON", "PROTOBUF"] as const)
  test(`an inferred ${type} schema keeps the fields that other tasks have added`, async () => {
    const [first, second] = [createTask(type, type), createTask(type, type)];
    await Promise.all([first({ a: "1" }), second({ b: "2" })]);
    await first({ c: "3" });
    assert.deepEqual(await second({ d: "4" }), { a: null, b: null, c: null, d: "4" });
  });

test("a task extends its own schema if its value does not fit the newest version", async () => {
  const write = createTask("AVRO", "required");
  await write({ a: "1" });
  await createTask("AVRO", "required")({ b: "2" }, structOf("b", "string"));
  assert.deepEqual(await write({ c: "3" }), { a: null, c: "3" });
});

test("a task still writes a field without an ASCII letter after another task has added a field", async () => {
  const [first, second] = [createTask("AVRO", "cyrillic"), createTask("AVRO", "cyrillic")];
  await Promise.all([first({ имя: "1" }), second({ имя: "2" })]);
  await first({ a: "3" });
  await second({ a: "4" });
  assert.deepEqual(await second({ имя: "5" }), { ___: "5", a: null });
});

test("a task whose registry is unavailable does not delay another task with the same subject", async (context) => {
  const other = new FakeRegistry();
  context.after(() => other.close());
  other.intercept = () => [503, ""];
  const schema = structOf("a", "string");
  const waiting = createTask("PROTOBUF", "outage", await other.listen(world))({ a: "1" }, schema);
  assert.deepEqual(await Promise.race([waiting, createTask("PROTOBUF", "outage")({ a: "2" }, schema)]), { a: "2" });
  other.intercept = () => undefined;
  assert.deepEqual(await waiting, { a: "1" });
});

test("the Protobuf converter warns if a field that the newest version lacks returns with another type", async () => {
  const write = createTask("PROTOBUF", "returned");
  await write({ a: 7 }, structOf("a", "int64"));
  await write({ b: 7 }, structOf("b", "int64"));
  await write({ a: true }, structOf("a", "boolean"));
  assert.match(warnings.join(), /field a of returned-value changes from int64 to bool/);
});
