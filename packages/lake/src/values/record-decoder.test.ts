/** The changes of a database's table and the results of SQL become typed rows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder as unchanged } from "@samsa/values";
import { unfitRowsProperty } from "../table/table-metadata.ts";
import { MemoryTable, memoryTableTopic, type SentRecord, tableWarningsOf } from "../testing/memory-table.ts";
import { valueReaderForTable } from "./registry-use.ts";
import { jsonOnlyValueReader } from "./value-reader.ts";

const typesHeader = (types: object) => ({ "samsa.types": JSON.stringify({ topic: memoryTableTopic, ...types }) });
const value = "struct<id int64,price decimal(10,2) as text,placed timestamptz(6) as text,notes list<string>>";
const headers = typesHeader({ envelope: "debezium", key: "struct<id int64>", value });
const placed = "1970-01-01T00:00:01Z";

function change(op: string, row: { readonly id: number; readonly [name: string]: unknown }): SentRecord {
  const [before, after] = op === "d" ? [row, null] : [null, row];
  return { key: `{"id":${row.id}}`, headers, value: JSON.stringify({ before, after, source: { lsn: 1 }, op }) };
}
const avroRecord = (name: string, fields: object) => ({
  ...{ type: "record", name },
  fields: Object.entries(fields).map(([field, type]) => ({ name: field, type })),
});
const truncation = { headers, value: '{"before":null,"after":null,"source":{},"op":"t"}' };

test("a latest-row table unwraps Debezium's envelope, applies deletions and fills in unchanged values", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(...[1, 2, 3].map((id) => change("r", { id, price: "12.30", placed, notes: [`n${id}`] })));
  await table.send(
    change("u", { id: 1, price: "NaN", placed, notes: [unchanged] }),
    change("d", { id: 2 }),
    change("d", { id: 3 }),
    { key: '{"id":3}', value: null },
    { ...change("c", { id: 4, notes: [unchanged] }), headers: { ...headers, "__debezium.oldkey": '{"id":3}' } },
    change("c", { id: 5, notes: ["batch"] }),
    change("u", { id: 5, price: "1", notes: [unchanged] }),
    change("u", { id: 6, notes: [unchanged] }),
  );
  const columns = { id: "long", price: "decimal(10, 2)", placed: "timestamptz", notes: "list<string>" };
  assert.deepEqual(await table.columns(), columns);
  assert.deepEqual(await table.rows("kafka_headers"), [
    { id: 1, placed: 1e6, notes: ["n1"], kafka_unfit: '{"price":"NaN"}' },
    { id: 4, notes: ["n3"], kafka_headers: '{"__debezium.oldkey":"{\\"id\\":3}"}' },
    { id: 5, price: 100n, notes: ["batch"] },
    { id: 6, kafka_unfit: `{"notes":["${unchanged}"]}` },
  ]);
});

test("a latest-row table stores the fields that a transform has added to an envelope in kafka_unfit", async () => {
  const table = new MemoryTable({ isLatest: true });
  const envelope = { before: {}, after: { id: 1 }, source: {}, op: "u", ts_ms: 1, ts_us: 1, ts_ns: 1, transaction: {} };
  await table.send(
    { key: "a", value: JSON.stringify({ ...envelope, tenant: null }) },
    { key: "b", value: JSON.stringify({ ...envelope, tenant: "eu", id: [2] }) },
  );
  const unfit = '{"kafka_envelope":{"tenant":"eu","id":[2]}}';
  assert.deepEqual(await table.rows(), [{ id: 1 }, { id: 1, kafka_unfit: unfit }]);
});

test("a row's own field kafka_envelope keeps its value if the envelope has added fields", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send('{"after":{"kafka_envelope":1},"source":{},"op":"c","tenant":"eu"}');
  assert.deepEqual(await table.rows(), [{ kafka_envelope: 1, kafka_unfit: '{"kafka_envelope_":{"tenant":"eu"}}' }]);
});

test("a null payload of Connect's JsonConverter deletes the row of its key in a latest-row table", async () => {
  const table = new MemoryTable({ isLatest: true });
  const struct = { type: "struct", optional: true, fields: [{ field: "id", type: "int64" }] };
  const record = (key: string, schema: unknown, payload: unknown) => ({
    key,
    value: JSON.stringify({ schema, payload }),
  });
  await table.send(...["a", "b", "c"].map((key, id) => record(key, struct, { id })));
  await table.send(record("a", struct, null), record("b", null, null));
  assert.deepEqual([await table.columns(), await table.rows()], [{ id: "long" }, [{ id: 2 }]]);
  await table.send(record("c", "public", null), record("d", { version: 1 }, null));
  assert.deepEqual(await table.rows(), [{ schema: "public" }, { schema: '{"version":1}' }]);
});

test("an append-only Iceberg table stores Debezium's before and after as structs, and nulls only the fields that do not fit", async () => {
  const table = new MemoryTable();
  await table.send(change("u", { id: 1, price: "NaN", placed, notes: [unchanged] }), change("d", { id: 1 }));
  await table.send({ key: '{"id":1}', value: null, headers: typesHeader({ key: "struct<id int64>" }) });
  const row = "struct<id long, price decimal(10, 2), placed timestamptz, notes list<string>>";
  assert.deepEqual(await table.columns(), { before: row, after: row, op: "string", source: "string" });
  const unfit = `{"after":{"price":"NaN","notes":["${unchanged}"]}}`;
  assert.deepEqual(await table.rows(), [
    { after: [1, null, 1e6, null], op: "u", source: '{"lsn":1}', kafka_unfit: unfit },
    { before: [1, null, null, null], op: "d", source: '{"lsn":1}' },
    {},
  ]);
});

test("Iceberg column types of a Debezium envelope come from the samsa.types header, Connect's JSON schema or source.columns", async () => {
  const rows = { before: ["null", avroRecord("Row", { id: "long", price: "string" })], after: ["null", "Row"] };
  const avro = avroRecord("Envelope", { ...rows, source: avroRecord("Source", {}), op: "string" });
  const envelope = { before: null, after: { id: 1, price: "12.30" }, source: {}, op: "c" };
  const decimal = {
    name: "org.apache.kafka.connect.data.Decimal",
    parameters: { scale: "2", "connect.decimal.precision": "10" },
  };
  const fields = [
    { field: "id", type: "int64" },
    { field: "price", type: "bytes", ...decimal },
  ];
  const schema = { type: "struct", fields: [{ field: "after", type: "struct", fields }] };
  const forms: readonly ((table: MemoryTable) => SentRecord)[] = [
    (table) => ({ headers, value: table.encoder("AVRO", avro)(envelope) }),
    () => ({ value: JSON.stringify({ schema, payload: { ...envelope, after: { id: 1, price: "BM4=" } } }) }),
    () => ({ value: JSON.stringify({ ...envelope, source: { columns: "bigint|numeric(10,2)" } }) }),
  ];
  for (const form of forms) {
    const table = new MemoryTable({ isLatest: true });
    await table.send({ key: "k", ...form(table) });
    assert.deepEqual(await table.columns(), { id: "long", price: "decimal(10, 2)" });
    assert.deepEqual(await table.rows(), [{ id: 1, price: 1230n }]);
  }
});

for (const isLatest of [true, false])
  test(`${isLatest ? "a latest-row" : "an append-only"} table uses the schema's type if that in source.columns is unknown`, async () => {
    const table = new MemoryTable({ isLatest });
    const schema = avroRecord("Envelope", {
      after: avroRecord("Row", { address: "string", owner: "long", price: "string" }),
      source: avroRecord("Source", { columns: "string" }),
      op: "string",
    });
    const after = { address: "10.0.0.1", owner: 7, price: "12.30" };
    const source = { columns: "inet|oid|numeric(10,2)" };
    await table.send({ key: "k", value: table.encoder("AVRO", schema)({ after, source, op: "c" }) });
    const row = { ...after, price: 1230n };
    const envelope = { after: Object.values(row), source: [source.columns], op: "c" };
    assert.deepEqual(await table.rows(), [isLatest ? row : envelope]);
  });

for (const [columns, cell] of [
  ["bytea[]", '["6162"]'],
  ["text[]", ["6162"]],
] as const)
  test(`a column from ${columns} in source.columns keeps hexadecimal text when records get a header`, async () => {
    const table = new MemoryTable();
    const value = JSON.stringify({ after: { v: ["6162"] }, source: { columns }, op: "c" });
    await table.send({ value });
    await table.send({ value, headers: typesHeader({ envelope: "debezium", value: "struct<v list<bytes as hex>>" }) });
    assert.deepEqual(
      (await table.rows()).map(({ after }) => after),
      [[cell], [cell]],
    );
  });

test("a decimal without the fraction that source.columns lists is in kafka_unfit, because it may be base64", async () => {
  const source = { columns: "numeric(10,2)|numeric(10,2)|numeric(10,0)|numeric" };
  const value = JSON.stringify({ after: { a: "1234", b: "1.23", c: "1234", d: "1234" }, source, op: "c" });
  const [latest, appended] = [new MemoryTable({ isLatest: true }), new MemoryTable()];
  for (const table of [latest, appended]) await table.send({ key: "1", value });
  assert.deepEqual(await latest.rows(), [{ b: 123n, c: 1234n, d: 1234n * 10n ** 18n, kafka_unfit: '{"a":"1234"}' }]);
  assert.match(String((await appended.rows())[0]?.kafka_unfit), /"after":\{"a":"1234"/);
});

test("the table writer ignores a samsa.types header of another topic, and omits the header from kafka_headers", async () => {
  const table = new MemoryTable();
  await table.send({ value: '{"day":1}', headers: typesHeader({ topic: "other", value: "struct<day date>" }) });
  assert.deepEqual([await table.columns(), await table.rows("kafka_headers")], [{ day: "long" }, [{ day: 1 }]]);
});

test("keys of SQL query results become table columns, in each key format and with their windows", async () => {
  const long = (number: number) => Buffer.from(number.toString(16).padStart(16, "0"), "hex");
  const avroKey = { type: "record", name: "Key", fields: [{ name: "K", type: "long" }] };
  const keys: readonly [object, (table: MemoryTable) => Buffer | string, object][] = [
    [{ key: "struct<K string>", keyFormat: "kafka" }, () => '"a"', { K: '"a"' }],
    [{ key: "struct<K int64>", keyFormat: "kafka" }, () => long(2 ** 24), { K: 2 ** 24 }],
    [{ key: "struct<K decimal(4,2) as number>" }, () => "1.50", { K: 150n }],
    [{ key: "struct<K string,L date>" }, () => '{"K":"a","L":3}', { K: "a", L: 3 }],
    [{ key: "struct<K string,L date>" }, () => '{"schema":{},"payload":{"K":"a","L":3}}', { K: "a", L: 3 }],
    [{ key: "struct<K int64>" }, (table) => table.encoder("AVRO", avroKey)({ K: 5 }), { K: 5 }],
    [{ key: "struct<K int64>" }, (table) => table.encoder("AVRO", '"long"')(5), { K: 5 }],
    [
      { key: "struct<K int32>", window: "time" },
      () => Buffer.concat([Buffer.from("7"), long(1)]),
      { K: 7, WINDOWSTART: 1000 },
    ],
    [
      { key: "struct<K string>", keyFormat: "kafka", window: "session" },
      () => Buffer.concat([Buffer.from("a"), long(2), long(1)]),
      { K: "a", WINDOWSTART: 1000, WINDOWEND: 2000 },
    ],
  ];
  for (const [types, keyOf, cells] of keys) {
    const table = new MemoryTable();
    const sent = { key: keyOf(table), headers: typesHeader({ ...types, value: "struct<N int32>" }) };
    await table.send({ ...sent, value: '{"N":1}' }, { ...sent, value: null });
    assert.deepEqual(await table.rows(), [{ ...cells, N: 1 }, cells], JSON.stringify(types));
  }
});

test("a table whose keys alone have a schema waits for a missing registry", async () => {
  const table = new MemoryTable();
  const key = table.encoder("AVRO", '"long"')(5);
  await table.send({ key, headers: typesHeader({ key: "struct<K int64>", value: "struct<N int32>" }), value: "{}" });
  const reader = valueReaderForTable("orders", await table.metadata(), jsonOnlyValueReader);
  assert.throws(() => reader.load({ key: 1, rest: key, data: undefined }), /waits for its schema registry/);
});

test("a truncate record deletes a table's earlier rows, also those without a key and those of other partitions", async () => {
  const table = new MemoryTable({ isLatest: true, recordsMax: 3 });
  const keyless = (id: number) => ({ ...change("r", { id, price: "NaN" }), key: null });
  await table.send(keyless(1), change("c", { id: 2 }), { ...change("c", { id: 3 }), partition: 1 });
  await table.send({ ...change("c", { id: 4 }), partition: 1, timestamp: 3000 });
  await table.send(change("c", { id: 5 }), { ...truncation, timestamp: 2000 }, change("c", { id: 2 }), keyless(6));
  assert.deepEqual(
    (await table.rows()).map(({ id }) => id),
    [2, 6, 4],
  );
  assert.equal((await table.metadata()).properties[unfitRowsProperty], "1");
  await table.send({ value: null, headers: { "__samsa.truncate": "" }, timestamp: 4000 });
  assert.deepEqual(await table.rows(), []);
  assert.match(tableWarningsOf(await table.metadata()).join(), /truncated at the timestamp 4000/);
});

test("the table writer reports a CDC update or deletion without a key", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(...["c", "u", "d"].map((op) => ({ ...change(op, { id: 1 }), key: null })));
  const rows = await table.rows();
  assert.deepEqual(
    rows.map(({ id, kafka_unfit: unfit }) => id ?? JSON.parse(JSON.parse(String(unfit))).op),
    [1, "u", "d"],
  );
  assert.match(tableWarningsOf(await table.metadata()).join(), /^2 updates or deletions have no key/);
});

test("a key that was deleted after it moved to another partition stays deleted during a backfill", async () => {
  const table = new MemoryTable({ isLatest: true, recordsMax: 2 });
  const at = (partition: number, timestamp: number, key: string, json: string | null) => ({
    partition,
    timestamp,
    key,
    value: json,
  });
  const old = ["a", "a", "a", "a", "a", "moved", "other"].map((key, index) => at(0, index, key, '{"n":0}'));
  await table.send(...old, at(1, 10, "moved", null), at(1, 11, "b", '{"n":1}'), at(2, 12, "other", null));
  assert.deepEqual(
    (await table.rows("kafka_key")).map((row) => row.kafka_key),
    ["a", "b"],
  );
});

test('a row with a column op = "d" is not treated as a delete when unchanged large values are filled in', async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send(change("c", { id: 1, op: "d", big: "old" }));
  await table.send(change("u", { id: 1, op: "d", big: "new" }), change("u", { id: 1, op: "d", big: unchanged }));
  assert.deepEqual(await table.rows(), [{ id: 1, op: "d", big: "new" }]);
});

test("a JSON record with op = t is stored as a row, not applied as a truncate, if its source field names no table", async () => {
  const table = new MemoryTable({ isLatest: true });
  await table.send({ key: "1", value: '{"n":1}' }, { key: "2", value: '{"op":"t","source":{"app":"x"}}' });
  assert.deepEqual(await table.rows(), [{ n: 1 }, { op: "t", source: '{"app":"x"}' }]);
});

test("a latest-row table warns if the source's key format changes, until the next truncate record", async () => {
  const keyed = (key: string | Buffer | null, type?: string): SentRecord => ({
    ...change("r", { id: 1 }),
    ...{ key, headers: type === undefined ? {} : typesHeader({ envelope: "debezium", key: `struct<${type}>`, value }) },
  });
  const notesAfter = async (table: MemoryTable, ...records: readonly SentRecord[]) => {
    for (const record of records) await table.send(record);
    return tableWarningsOf(await table.metadata()).join();
  };
  const latest = () => new MemoryTable({ isLatest: true });
  const withSchema = (type: string) => `{"schema":{"fields":[{"field":"id","type":"${type}"}]},"payload":{"id":1}}`;
  const first = keyed('{"id":1}', "id int32");
  const changes = [
    [first, keyed('{"oid":1}', "oid int32")],
    [first, keyed('{"id":"1"}', "id string")],
    [keyed('{"id":"1.0"}', "id decimal(5,1) as text"), keyed('{"id":"1.00"}', "id decimal(5,2) as text")],
    [keyed(null), first],
    [keyed('{"id":1}'), keyed('{"t":1,"id":1}')],
    [keyed(withSchema("int32")), keyed(withSchema("int64"))],
  ];
  for (const records of changes) assert.match(await notesAfter(latest(), ...records), /key has changed from/);
  const table = latest();
  const avroKey = (type: string) =>
    keyed(
      table.encoder("AVRO", { type: "record", name: "Key", fields: [{ name: "id", type }] })({ id: 1 }),
      "id int64",
    );
  assert.match(await notesAfter(table, avroKey("int"), avroKey("long")), /from schema 1 to schema 2\./);
  assert.equal(await notesAfter(table, truncation, first), "");
  assert.equal(await notesAfter(latest(), first, keyed('{"id":1}', "id int64"), keyed('{"id":2}')), "");
  const uuidKey = '{"id":"a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11"}';
  assert.equal(await notesAfter(latest(), keyed(uuidKey), keyed(uuidKey, "id uuid")), "");
  assert.equal(await notesAfter(latest(), { key: '{"a":1}', value: "{}" }, { key: '{"b":1}', value: "{}" }), "");
});

test("a latest-row table keeps its rows and warns if one of several tables in its topic is truncated", async () => {
  for (const record of [truncation, { value: null, headers: { "__samsa.truncate": "" } }]) {
    const table = new MemoryTable({ isLatest: true });
    await table.send(change("c", { id: 1 }));
    await table.send({ ...record, headers: { ...record.headers, "__samsa.merged": "true" } });
    assert.deepEqual(await table.rows(), [{ id: 1 }]);
    assert.match(tableWarningsOf(await table.metadata()).join(), /several tables/);
  }
});

test("a latest-row table applies a MongoDB deletion whose op is in a Protobuf wrapper", async () => {
  const table = new MemoryTable({ isLatest: true });
  const encode = table.encoder(
    "PROTOBUF",
    `syntax = "proto3"; import "google/protobuf/wrappers.proto";
    message Envelope { google.protobuf.StringValue after = 1; google.protobuf.StringValue op = 2;
    Source source = 3; int64 ts_ms = 4; message Source { string connector = 1; } }`,
  );
  const source = { connector: "mongodb" };
  await table.send({ key: "a", value: encode({ source, op: { value: "c" }, after: { value: "{}" } }) });
  assert.equal((await table.rows())[0]?.after, "{}");
  await table.send({ key: "a", value: encode({ source, op: { value: "d" } }) });
  assert.deepEqual(await table.rows(), []);
});
