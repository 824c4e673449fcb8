/** Renamed fields, and keys that become equal in their columns, are reported at any depth and in all formats. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, registerTestSerializer } from "./schema-records.ts";
import type { TestService } from "./test-service.ts";

async function open(context: TestContext, source: string, properties: string): Promise<TestService> {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(service, `CREATE ${source} WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, ${properties});`);
  const kind = source.split(" ")[0];
  await executeStatements(service, `CREATE ${kind} copy WITH (FORMAT = 'JSON') AS SELECT * FROM t;`);
  return service;
}

const json = (plain: unknown): Buffer => Buffer.from(JSON.stringify(plain));
const jsonObject = (properties: object): object => ({ type: "object", properties });
const integer = { type: "integer" };

/** Writes the record, and returns what the persistent query reports. */
function reasonsAfter(service: TestService, key: Buffer | null, value: Buffer): string {
  service.write("t", { key, value, timestamp: 0 });
  return Array.from(service.problems.splice(0), ({ reason }) => reason).join("\n");
}

/** Each schema has a field `geo` with these integer fields. */
const nestedSchemas = {
  AVRO: (names: string[]) =>
    avroRecordSchema({ geo: avroRecordSchema(Object.fromEntries(names.map((n) => [n, "int"])), "G") }),
  PROTOBUF: (names: string[]) =>
    `syntax = "proto3"; message M { G geo = 1; } message G { ${names.map((n, at) => `int32 ${n} = ${at + 1};`).join("")} }`,
  JSON_SR: (names: string[]) => jsonObject({ geo: jsonObject(Object.fromEntries(names.map((n) => [n, integer]))) }),
};

for (const format of ["AVRO", "PROTOBUF", "JSON_SR"] as const) {
  const nested = async (service: TestService, subject: string, geo: object): Promise<Buffer> => {
    const schema = nestedSchemas[format](Object.keys(geo));
    return (await registerTestSerializer(service, subject, format === "JSON_SR" ? "JSON" : format, schema))({ geo });
  };
  const keyColumn = format === "PROTOBUF" ? "geo STRUCT<x INT>" : "ROWKEY STRUCT<geo STRUCT<x INT>>";
  const keyFormats = `KEY_FORMAT = '${format}', VALUE_FORMAT = 'JSON'`;

  test(`a renamed field inside a STRUCT of ${format} is reported, but not an added or a removed field`, async (context) => {
    const service = await open(context, "STREAM t (geo STRUCT<x INT, y INT>)", `VALUE_FORMAT = '${format}'`);
    const write = async (geo: object) => reasonsAfter(service, null, await nested(service, "t-value", geo));
    assert.equal(await write({ x: 1 }), "");
    assert.equal(await write({ x: 1, y: 2, z: 3 }), "");
    assert.match(await write({ x: 1, z: 3 }), /^`GEO` has no field for Y, which is NULL.*no column reads z/);
  });

  test(`a SQL table warns if its ${format} record keys have a nested field that the PRIMARY KEY lacks`, async (context) => {
    const service = await open(context, `TABLE t (${keyColumn} PRIMARY KEY, n INT)`, keyFormats);
    const write = async (geo: object) => reasonsAfter(service, await nested(service, "t-key", geo), json({}));
    assert.equal(await write({ x: 1 }), "");
    assert.match(await write({ x: 1, y: 2 }), /^The key also has y, which the PRIMARY KEY lacks in .*`GEO`/);
  });

  test(`a stream reports a renamed field of its ${format} keys, but not an added field`, async (context) => {
    const service = await open(context, `STREAM t (${keyColumn} KEY, n INT)`, keyFormats);
    const write = async (geo: object) => reasonsAfter(service, await nested(service, "t-key", geo), json({}));
    assert.equal(await write({ x: 1, y: 2 }), "");
    assert.match(await write({ y: 2 }), /has no field for X, which is NULL.*no column reads y/);
  });
}

test("a JSON_SR query warns of a property renamed in the schema, but not of a property that a record omits or adds", async (context) => {
  const service = await open(context, "STREAM t (n INT, x INT)", "VALUE_FORMAT = 'JSON_SR'");
  const write = async (properties: object, plain: object) =>
    reasonsAfter(
      service,
      null,
      (await registerTestSerializer(service, "t-value", "JSON", jsonObject(properties)))(plain),
    );
  assert.equal(await write({ n: integer, x: integer, y: integer }, { n: 1, y: 2 }), "");
  assert.equal(await write({ n: integer, y: integer }, { n: 1, x: 1, y: 2 }), "");
  assert.match(await write({ n: integer, y: integer }, { n: 1, y: 2 }), /^The row has no field for X.*reads y/);
});

test("a SQL table warns if its JSON_SR record keys have a property that their schema does not list", async (context) => {
  const formats = "KEY_FORMAT = 'JSON_SR', VALUE_FORMAT = 'JSON'";
  const service = await open(context, "TABLE t (ROWKEY STRUCT<id INT> PRIMARY KEY, n INT)", formats);
  const serialize = await registerTestSerializer(service, "t-key", "JSON", jsonObject({ id: integer }));
  assert.match(reasonsAfter(service, serialize({ id: 1, region: "north" }), json({})), /also has region/);
});

const jsonKeys: [type: string, kept: unknown, changed: unknown, reason: RegExp][] = [
  ["STRUCT<geo STRUCT<x INT>>", { geo: { x: 1 } }, { geo: { x: 1, y: 2 } }, /also has y/],
  ["ARRAY<STRUCT<x INT>>", [{ x: 1 }], [{ x: 1, y: 2 }], /also has y/],
  ["INT", 1, 1.5, /1\.5 has lost its fraction/],
  ["TIMESTAMP", "2026-01-01T10:00:00.123000Z", "2026-01-01T10:00:00.123456Z", /123456Z' is truncated/],
];

for (const [type, kept, changed, reason] of jsonKeys)
  test(`a SQL table warns if different JSON keys can become equal in a ${type} key column`, async (context) => {
    const service = await open(context, `TABLE t (k ${type} PRIMARY KEY, n INT)`, "FORMAT = 'JSON'");
    assert.equal(reasonsAfter(service, json(kept), json({})), "");
    assert.match(reasonsAfter(service, json(changed), json({})), reason);
  });

test("a SQL table warns of DELIMITED keys that differ only in fractions of a millisecond", async (context) => {
  const service = await open(context, "TABLE t (k TIMESTAMP PRIMARY KEY, n INT)", "FORMAT = 'DELIMITED'");
  assert.match(reasonsAfter(service, Buffer.from("2026-01-01T10:00:00.123456Z"), json(1)), /is truncated/);
});

const change = (after: object): Buffer => json({ before: null, after, op: "c", source: {} });
const envelope = "FORMAT = 'JSON', ENVELOPE = 'DEBEZIUM'";

test("a SQL table over a schemaless CDC topic warns of a new key column and of a renamed column", async (context) => {
  const service = await open(context, "TABLE t (id INT PRIMARY KEY, city VARCHAR)", envelope);
  assert.equal(reasonsAfter(service, json({ id: 1 }), change({ id: 1 })), "");
  assert.equal(reasonsAfter(service, json({ id: 1 }), change({ id: 1, city: null, zip: "1" })), "");
  assert.match(reasonsAfter(service, json({ id: 1 }), change({ id: 1, town: "a" })), /no field for CITY/);
  assert.match(reasonsAfter(service, json({ id: 1, region: "n" }), change({ city: "a" })), /also has region/);
});

test("a stream over a CDC topic reports a renamed key column", async (context) => {
  const service = await open(context, "STREAM t (id INT KEY, city VARCHAR, __op VARCHAR)", envelope);
  assert.equal(reasonsAfter(service, json({ id: 1 }), change({ id: 1, city: "a", zip: "1" })), "");
  assert.match(reasonsAfter(service, json({ no: 1 }), change({ no: 1, city: "a" })), /key has no field for ID/);
});

test("a SQL table warns of Avro keys that differ only in fractions of a millisecond", async (context) => {
  const formats = "KEY_FORMAT = 'AVRO', VALUE_FORMAT = 'JSON'";
  const service = await open(context, "TABLE t (k TIMESTAMP PRIMARY KEY, n INT)", formats);
  const serialize = await registerTestSerializer(service, "t-key", "AVRO", {
    type: "long",
    logicalType: "timestamp-micros",
  });
  assert.equal(reasonsAfter(service, serialize(1000), json({})), "");
  assert.match(
    reasonsAfter(service, serialize(1001), json({})),
    /^`K` stores only milliseconds, so '.*\.001001Z?' is truncated/,
  );
});

test("a SQL table warns if its PROTOBUF_NOSR record keys have more fields or precision than the PRIMARY KEY", async (context) => {
  const columns = "g STRUCT<x INT> PRIMARY KEY, at TIMESTAMP PRIMARY KEY, n INT";
  const service = await open(context, `TABLE t (${columns})`, "KEY_FORMAT = 'PROTOBUF_NOSR', VALUE_FORMAT = 'JSON'");
  const write = (hex: string): string => reasonsAfter(service, Buffer.from(hex, "hex"), json({}));
  assert.equal(write("0a0308ac0212020801"), "");
  assert.match(write("0a020801120208011801"), /also has a field with the number 3/);
  assert.match(write("0a040801100112020801"), /also has a field with the number 2/);
  assert.match(write("0a020801120408011001"), /^AT stores only milliseconds/);
});

test("a PROTOBUF_NOSR query reports a field whose type differs from its column's, and a number too large for INT", async (context) => {
  const service = await open(context, "STREAM t (n INT, s STRUCT<d DOUBLE>)", "VALUE_FORMAT = 'PROTOBUF_NOSR'");
  const write = (hex: string): string => reasonsAfter(service, null, Buffer.from(hex, "hex"));
  assert.equal(write("08ffffffffffffffffff011801"), "");
  assert.match(write("12050d0000803f"), /^The field D has another type than its column/);
  assert.match(write("088080808010"), /4294967296 is outside the range/);
});

test("a SQL table warns of keys with more digits than a DOUBLE has", async (context) => {
  const cases = {
    "9007199254740993": true,
    "0.10000000000000000001": true,
    "1e-999999999": true,
    "0e999999999": false,
    "9007199254740992": false,
    "0.1": false,
    "0.10000000000000001": false,
    "1.50": false,
    "1e23": false,
    "3.3699954483123418e+35": false,
    "123456789012345680000": false,
  };
  for (const format of ["JSON", "JSON_SR", "DELIMITED", "AVRO"]) {
    const service = await open(
      context,
      "TABLE t (k DOUBLE PRIMARY KEY, n INT)",
      `KEY_FORMAT = '${format}', VALUE_FORMAT = 'JSON'`,
    );
    const serialize = await registerTestSerializer(service, "other", "AVRO", '"long"');
    for (const [text, isReported] of Object.entries(cases)) {
      if (format === "AVRO" && !text.startsWith("9")) continue;
      const key =
        format === "AVRO" ? serialize(BigInt(text)) : Buffer.from(format === "JSON_SR" ? `\0\0\0\0\x01${text}` : text);
      const expected = isReported ? `\`K\` is DOUBLE, so '${text}' is rounded.` : "";
      assert.equal(reasonsAfter(service, key, json({})), expected, `${text} in ${format}`);
    }
  }
});
