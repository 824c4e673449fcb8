/** Several tasks and other producers that register versions of one subject. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { toRawJsonNumber } from "@samsa/values";
import type { Schema } from "../../connector/index.ts";
import { RegistrationQueue } from "../registration-queue.ts";
import { RegistryConverter } from "./registry-converter.ts";
import type { RegistryFormat } from "./schema-writers.ts";

const registry = new FakeRegistry();
const warnings: string[] = [];
const world = createRealWorld({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
const registrations = new RegistrationQueue();
let port = 0;
before(async () => {
  port = await registry.listen(world);
});
after(() => registry.close());

/** Returns a function that writes a value and reads it again. */
function createTask(type: RegistryFormat["type"], topic: string, { registryPort = port, isKey = false } = {}) {
  const converter = new RegistryConverter(
    {
      registry: { url: `http://127.0.0.1:${registryPort}` },
      format: { type, decimals: "bytes", isOpen: true },
      replacesNull: true,
      registers: true,
      normalizes: false,
      strategy: "TopicNameStrategy",
    },
    { isKey, world, registrations },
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
  const waiting = createTask("PROTOBUF", "outage", { registryPort: await other.listen(world) })({ a: "1" }, schema);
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

const versionCountOf = (name: string): number => registry.versions.filter(({ subject }) => subject === name).length;
const warningsAbout = (subject: string): string[] => warnings.filter((message) => message.includes(subject));

for (const type of ["AVRO", "PROTOBUF"] as const)
  for (const name of ["order-id", "2024-01"])
    test(`a nested ${type} key with the field ${name} keeps its schema version after a restart`, async () => {
      const write = () => createTask(type, type + name, { isKey: true })({ [name]: 1, shop: { [name]: 2 } });
      assert.deepEqual(await write(), await write());
      assert.equal(versionCountOf(`${type}${name}-key`), 1);
      assert.deepEqual(warningsAbout(`${type}${name}-key`), []);
    });

test("a value is written with another producer's version if only its field names need sanitizing", async () => {
  const fields = [{ name: "order_id", type: "string" }];
  registry.add("foreign-value", JSON.stringify({ type: "record", name: "Row", fields }));
  const write = createTask("AVRO", "foreign");
  for (const name of ["order-id", "order_id"]) assert.deepEqual(await write({ [name]: "1" }), { order_id: "1" });
  assert.equal(versionCountOf("foreign-value"), 1);
});

test("a task still writes the field +1 after another task has added a field", async () => {
  const write = createTask("AVRO", "votes");
  await write({ "+1": "1" });
  await createTask("AVRO", "votes")({ a: "2" });
  await write({ a: "3" });
  assert.deepEqual(await write({ "+1": "4" }), { _1: "4", a: null });
});

test("a task writes the field +1 that another task has registered first, and warns that it extends its own schema", async () => {
  const write = createTask("AVRO", "reactions");
  await write({ a: "1" });
  await createTask("AVRO", "reactions")({ "+1": "2" });
  await write({ b: "3" });
  assert.deepEqual(await write({ "+1": "4" }), { _1: "4", a: null, b: null });
  assert.match(warningsAbout("reactions-value").join(), /can lack fields/);
});

test("a task warns if it extends the inferred schema of keys", async () => {
  const write = createTask("AVRO", "regions", { isKey: true });
  await write({ id: 1, region: null });
  assert.deepEqual(warningsAbout("regions-key"), []);
  await write({ id: 2, region: "north" });
  assert.match(warningsAbout("regions-key").join(), /other bytes/);
});

for (const [declared, change] of [
  ["sint32", "sint32 to int32"],
  ["repeated sfixed64", "sfixed64 to int64"],
  ["Size", "enum to string"],
  ["map<int32, string>", "int32 to string"],
] as const)
  test(`the Protobuf converter warns if an extended schema changes the encoding of a field of the type ${declared}`, async () => {
    const topic = declared.replaceAll(/\W/g, "");
    const schema = `syntax = "proto3"; message Row { ${declared} a = 1; } enum Size { SMALL = 0; }`;
    registry.add(`${topic}-value`, schema, { schemaType: "PROTOBUF" });
    await createTask("PROTOBUF", topic)({ b: 1 });
    assert.match(warningsAbout(`${topic}-value`).join(), new RegExp(`changes from ${change}`));
  });

test("a Protobuf schema that is refused again needs two requests and no second warning", async () => {
  const write = createTask("PROTOBUF", "refused");
  for (const name of ["a", "b", "c"]) await write({ [name]: 1 });
  let requests = 0;
  registry.intercept = ({ method }) => {
    requests++;
    return method === "POST" ? [409, { error_code: 409, message: "incompatible" }] : undefined;
  };
  await assert.rejects(write({ a: "1" }), /incompatible/);
  requests = 0;
  await assert.rejects(write({ a: "2" }), /incompatible/);
  registry.intercept = () => undefined;
  assert.deepEqual([requests, warningsAbout("refused-value").length], [2, 1]);
  assert.deepEqual(await write({ a: "3" }), { a: "3", b: null, c: null });
});

test("a refused list of mixed types does not rename the fields of later values", async () => {
  const write = createTask("AVRO", "mixed");
  await write({ items: [{ a: 1 }] });
  await assert.rejects(write({ items: ["text", { b: 2 }] }), /not an object/);
  assert.match(JSON.stringify(await write({ items: [{ b: 3 }] })), /"b":3/);
});

for (const type of ["AVRO", "PROTOBUF"] as const)
  test(`an inferred ${type} schema keeps the fields of other tasks if the values have the field 2024-01`, async () => {
    const write = createTask(type, `months${type}`);
    await write({ "2024-01": 1 });
    await createTask(type, `months${type}`)({ "2024-01": 2, a: 2 });
    assert.deepEqual(await write({ "2024-01": 3, b: 3 }), { _2024_01: 3, a: null, b: 3 });
  });

test("a Protobuf message that has lost a field keeps its name and numbers when a second field uses it", async () => {
  const write = createTask("PROTOBUF", "shared");
  const writeAddresses = (uses: string[], ...names: string[]) => {
    const fields = names.map((field) => ({ field, type: "string" as const }));
    const address: Schema = { type: "struct", name: "Address", optional: true, fields };
    return write({}, { type: "struct", fields: uses.map((field) => ({ ...address, field })) });
  };
  await writeAddresses(["home"], "street", "city", "fax");
  await writeAddresses(["home"], "city");
  await writeAddresses(["work", "home"], "city");
  await writeAddresses(["work", "home"], "city", "zip");
  const text = registry.versions.findLast(({ subject }) => subject === "shared-value")?.schema ?? "";
  assert.deepEqual(text.match(/(city|zip) = \d+/g), ["city = 2", "zip = 4"]);
});

for (const [type, text] of [
  ["AVRO", '{"type":"record","name":"R","fields":[{"name":"sizes","type":{"type":"array","items":"float"}}]}'],
  ["PROTOBUF", 'syntax = "proto3"; message R { repeated float sizes = 1; }'],
] as const)
  test(`a producer's ${type} float field keeps its type if it rounds a number, which is logged once`, async () => {
    const topic = `floats-${type}`;
    registry.add(`${topic}-value`, text, { schemaType: type });
    const write = createTask(type, topic);
    const logged = (): string[] => warnings.filter((each) => each.includes(topic));
    assert.deepEqual(await write({ sizes: [12.3, Number.NaN] }), { sizes: [12.3, Number.NaN] });
    assert.deepEqual(logged(), []);
    const sizes = [52.520_006_6, toRawJsonNumber("0.33333333333333331")];
    assert.deepEqual(await write({ sizes }), { sizes: [52.520_008, 0.333_333_34] });
    assert.deepEqual(logged(), [`The field sizes of ${topic} is a float in its schema, so its numbers are rounded.`]);
    await assert.rejects(write({ sizes: [1e300] }), /the schema has float/);
  });

test("a number of a producer's JSON Schema gets all digits of a value without a schema", async () => {
  const properties = { size: { type: "number" }, ratio: { type: "number", "connect.type": "float32" } };
  registry.add("digits-value", JSON.stringify({ type: "object", properties }), { schemaType: "JSON" });
  const write = createTask("JSON", "digits");
  for (const size of [2n ** 53n + 1n, toRawJsonNumber("0.1234567890123456789")])
    assert.deepEqual(await write({ size, ratio: 1 / 3 }), { size, ratio: 1 / 3 });
});

test("a producer's JSON Schema is used for values whose free-form object is empty or missing", async () => {
  const properties = { id: { type: "integer" }, note: { type: "string" }, labels: { type: ["object", "null"] } };
  registry.add("labels-value", JSON.stringify({ type: "object", properties }), { schemaType: "JSON" });
  const write = createTask("JSON", "labels");
  assert.deepEqual(await write({ id: 1 }), { id: 1, note: null, labels: null });
  assert.deepEqual(await write({ id: 2, labels: {} }), { id: 2, note: null, labels: {} });
});

test("a number in a producer's Protobuf wrapper is written like one in a plain field", async () => {
  const text = `syntax = "proto3"; import "google/protobuf/wrappers.proto";
    message R { google.protobuf.FloatValue a = 1; google.protobuf.DoubleValue b = 2; }`;
  registry.add("wrappers-value", text, { schemaType: "PROTOBUF" });
  const third = { value: toRawJsonNumber("0.33333333333333331") };
  const read = await createTask("PROTOBUF", "wrappers")({ a: third, b: third });
  assert.deepEqual(read, { a: { value: Math.fround(1 / 3) }, b: { value: 1 / 3 } });
  assert.match(warnings.join(), /The field a\.value of wrappers is a float/);
});

test("a decimal in base64 is read as a decimal if its JSON property has Connect's title but no type", async () => {
  const a = { title: "org.apache.kafka.connect.data.Decimal", "connect.parameters": { scale: "2" } };
  const properties = { a, b: { oneOf: [{ type: "null" }, a] }, c: { ...a, oneOf: [{ type: "string" }] } };
  registry.add("titles-value", JSON.stringify({ type: "object", properties }), { schemaType: "JSON" });
  assert.deepEqual(await createTask("JSON", "titles")({ a: 1.25, b: 2, c: -3 }), { a: "1.25", b: "2.00", c: "-3.00" });
});
