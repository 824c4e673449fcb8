/** A value that its column would change is in `kafka_unfit`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryTable, memoryTableTopic, tableWarningsOf } from "../testing/memory-table.ts";

/** Returns the rows of the values with the second schema. */
async function rowsAfterChange(
  [before, first]: readonly [unknown, unknown],
  [after, ...values]: readonly [unknown, ...unknown[]],
  listedColumns = "",
): Promise<readonly Record<string, unknown>[]> {
  const table = new MemoryTable({ listedColumns });
  const encoder = (type: unknown) =>
    table.encoder("AVRO", { type: "record", name: "R", fields: [{ name: "v", type }] });
  await table.send({ value: encoder(before)({ v: first }) });
  await table.send(...values.map((v) => ({ value: encoder(after)({ v }) })));
  return (await table.rows()).slice(1);
}

const unfit = (v: unknown) => ({ kafka_unfit: JSON.stringify({ v }) });
const list = (items: string) => ({ type: "array", items });

test('after a numeric field becomes a string, the Iceberg column stores "7" as 7, and "007" goes to kafka_unfit', async () => {
  assert.deepEqual(await rowsAfterChange(["int", 1], ["string", "7", "007"]), [{ v: 7 }, unfit("007")]);
  assert.deepEqual(await rowsAfterChange(["double", 1], ["string", "1.1", "1.10"]), [{ v: 1.1 }, unfit("1.10")]);
  assert.deepEqual(await rowsAfterChange(["boolean", true], ["string", "TRUE"]), [unfit("TRUE")]);
  assert.deepEqual(await rowsAfterChange(["int", 1], [["int", "string"], 2, "007"]), [{ v: 2 }, unfit("007")]);
  const lists = await rowsAfterChange([list("int"), [1]], [list("string"), ["7"], ["007"]]);
  assert.deepEqual(lists, [{ v: [7] }, unfit(["007"])]);
  assert.deepEqual(await rowsAfterChange(["string", "1"], ["string", "007"], "v int"), [{ v: 7 }]);
});

test("after a field changes between bytes and string, its values go to kafka_unfit instead of being converted through base64", async () => {
  const bytes = Buffer.from("abcd");
  assert.deepEqual(await rowsAfterChange(["bytes", bytes], ["string", "abcd"]), [unfit("abcd")]);
  assert.deepEqual(await rowsAfterChange([list("bytes"), [bytes]], [list("string"), ["abcd"]]), [unfit(["abcd"])]);
  assert.deepEqual(await rowsAfterChange(["string", "abcd"], ["bytes", bytes]), [unfit("YWJjZA==")]);
  assert.deepEqual(await rowsAfterChange(["bytes", bytes], ["bytes", bytes], "v string"), [{ v: "YWJjZA==" }]);
});

test("a string column keeps the base64 of a JSON field that the samsa.types header declares as bytes", async () => {
  const table = new MemoryTable();
  const headers = { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value: "struct<v bytes>" }) };
  await table.send('{"v":"AAAA"}');
  await table.send({ headers, value: '{"v":"AAAB"}' });
  assert.deepEqual(await table.rows(), [{ v: "AAAA" }, { v: "AAAB" }]);
});

test("a table warns if a column of text gets bytes in hex, unless the column is listed", async () => {
  const warningsAfter = async (first: string, listedColumns = "") => {
    const table = new MemoryTable({ listedColumns });
    for (const type of [first, "bytes as hex"]) {
      const value = `struct<v ${type}, after struct<w ${type}>>`;
      const headers = { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value }) };
      await table.send({ headers, value: '{"v":"78","after":{"w":"78"}}' });
    }
    await table.send("{}");
    return tableWarningsOf(await table.metadata()).join();
  };
  assert.match(await warningsAfter("string"), /bytes for columns of text: v, after\.w\./);
  assert.equal(await warningsAfter("bytes as hex"), "");
  assert.equal(await warningsAfter("string", "v string, after struct<w string>"), "");
});

for (const [first, later, v, warning] of [
  ["int64", "timestamp(6)", 1, /times for columns of numbers: v\./],
  ["list<int32>", "list<date>", [1], /times for columns of numbers: v\./],
  ["list<string>", "list<bytes as hex>", ["78"], /bytes for columns of text: v\./],
  ["timestamp(3)", "timestamp(6)", 1, undefined],
] as const)
  test(`a table ${warning ? "warns" : "does not warn"} if a field changes from ${first} to ${later}`, async () => {
    const table = new MemoryTable();
    for (const type of [first, later]) {
      const headers = { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value: `struct<v ${type}>` }) };
      await table.send({ headers, value: JSON.stringify({ v }) });
    }
    assert.match(tableWarningsOf(await table.metadata()).join(), warning ?? /^$/);
  });

test("an Iceberg column stores a time string to the microsecond, and a more precise string is also kept in kafka_unfit", async () => {
  const [micros, nanos] = ["1970-01-01T00:00:00.123456000Z", "1970-01-01T00:00:00.123456789Z"];
  const rowsOf = async (type: string, ...values: readonly unknown[]) => {
    const table = new MemoryTable({ listedColumns: `v ${type}` });
    for (const v of values) await table.send(JSON.stringify({ v }));
    return table.rows();
  };
  const v = 123_456;
  assert.deepEqual(await rowsOf("timestamptz(3)", micros, 5), [{ v }, { v: 5000 }]);
  assert.deepEqual(await rowsOf("timestamptz", micros, nanos), [{ v }, { v, ...unfit(nanos) }]);
  assert.deepEqual(await rowsOf("list<timestamptz>", [nanos]), [{ v: [v], ...unfit([nanos]) }]);
  assert.deepEqual(await rowsOf("timestamptz(9)", nanos), [{ v }]);
});

/** Returns the row of a JSON value with a declared type, in the column that an earlier value has created. */
async function rowInEarlierColumn(first: unknown, type: string, v: unknown): Promise<unknown> {
  const table = new MemoryTable();
  const headers = { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value: `struct<v ${type}>` }) };
  await table.send(JSON.stringify({ v: first }));
  await table.send({ headers, value: JSON.stringify({ v }) });
  return (await table.rows())[1];
}

test("a time string that loses digits in a column of text or numbers is also kept in kafka_unfit", async () => {
  const nanos = "1970-01-01T00:00:00.123456789Z";
  const cut = "1970-01-01T00:00:00.123456Z";
  assert.deepEqual(await rowInEarlierColumn("soon", "timestamptz", nanos), { v: cut, ...unfit(nanos) });
  assert.deepEqual(await rowInEarlierColumn("soon", "timestamptz as text", nanos), { v: nanos });
  assert.deepEqual(await rowInEarlierColumn(1, "timestamptz", nanos), { v: 123_456, ...unfit(nanos) });
});

test("a time string in a union, list or struct is also kept in kafka_unfit if its column cuts it", async () => {
  const [nanos, cut] = ["1970-01-01T00:00:00.123456789Z", "1970-01-01T00:00:00.123456Z"];
  const time = { type: "string", "connect.name": "io.debezium.time.ZonedTimestamp" };
  const struct = (name: string, type: unknown) => ({ type: "record", name: "S", fields: [{ name, type }] });
  const listOf = (items: unknown) => ({ type: "array", items });
  for (const [before, first, after, value, cell] of [
    ["string", "a", [time, "int"], nanos, cut],
    [["string", "int"], "a", [time, "int"], nanos, [cut, null]],
    ["string", "a", listOf(time), [nanos], JSON.stringify([cut])],
    ["string", "a", struct("at", time), { at: nanos }, JSON.stringify({ at: cut })],
    [listOf(struct("AT", millis)), [], listOf(struct("at", time)), [{ at: nanos }], [[123_456]]],
  ])
    assert.deepEqual(await rowsAfterChange([before, first], [after, value]), [{ v: cell, ...unfit(value) }]);
});

test("after a numeric field becomes a time that is written as text, its values go to kafka_unfit", async () => {
  const times = { timestamptz: "2023-11-14T22:13:20.123456Z", date: "2023-11-14", time: "22:13:20.123456" };
  for (const first of [1_700_000_000, 0.5])
    for (const [type, text] of Object.entries(times))
      assert.deepEqual(await rowInEarlierColumn(first, `${type} as text`, text), unfit(text));
  const time = { type: "string", "connect.name": "io.debezium.time.ZonedTimestamp" };
  const rows = await rowsAfterChange(["long", 1], [[time, "int"], times.timestamptz, 2]);
  assert.deepEqual(rows, [unfit(times.timestamptz), { v: 2 }]);
});

test("a long column stores a time string in the unit of its declared type", async () => {
  assert.deepEqual(await rowInEarlierColumn(1, "timestamptz(3)", "1970-01-01T00:00:02Z"), { v: 2000 });
});

test("after a floating-point field becomes an integer, a value that its column would round goes to kafka_unfit", async () => {
  const longs = await rowsAfterChange(["double", 0.5], ["long", 2n ** 54n, 18_014_398_509_481_990n]);
  assert.deepEqual(longs, [{ v: 2 ** 54 }, { kafka_unfit: '{"v":18014398509481990}' }]);
  assert.deepEqual(await rowsAfterChange(["float", 0.5], ["int", 7, 123_456_790]), [{ v: 7 }, unfit(123_456_790)]);
});

test("a whole number of JSON that a double column would round goes to kafka_unfit", async () => {
  const table = new MemoryTable();
  await table.send('{"v":0.5}');
  await table.send('{"v":18014398509481990}', '{"v":18014398509481992}', '{"v":1.801439850948199e16}');
  const v = 2 ** 54 + 8;
  assert.deepEqual((await table.rows()).slice(1), [{ kafka_unfit: '{"v":18014398509481990}' }, { v }, { v }]);
});

test("a whole decimal, text or map key that a double column would round goes to kafka_unfit", async () => {
  const [rounded, exact] = ["18014398509481990", "18014398509481992"];
  for (const type of ["numeric", "decimal(30,2)", "decimal(30,-1)", "string", "json"]) {
    assert.deepEqual(Object.keys((await rowInEarlierColumn(0.5, type, rounded)) as object), ["kafka_unfit"], type);
    assert.deepEqual(await rowInEarlierColumn(0.5, type, "120"), { v: 120 }, type);
  }
  assert.deepEqual(await rowInEarlierColumn(0.5, "decimal(30,2)", "0.10"), { v: 0.1 });
  const table = new MemoryTable();
  const headers = { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value: "struct<v map<double, int>>" }) };
  await table.send({ headers, value: '{"v":[[0.5,1]]}' });
  await table.send(`{"v":[[${exact},1]]}`, `{"v":[[${rounded},1]]}`, `{"v":{"${rounded}":1}}`);
  assert.deepEqual((await table.rows()).flatMap(Object.keys), ["v", "v", "kafka_unfit", "kafka_unfit"]);
});

test("a map of plain JSON goes to kafka_unfit if the key type of its column would change a key", async () => {
  for (const [keys, fitting, ...changed] of [
    ["struct<a double>", '[[{"a":1},1]]', '[[{"a":18014398509481990},1]]', '[[{"a":"007"},1]]'],
    ["list<double>", "[[[1],1]]", "[[[18014398509481990],1]]"],
    ["double", '{"0.5":1}', '{"18014398509481990.0":1}'],
    ["int", '{"7":1}', '{"007":1}', '[["007",1]]'],
    ["bytes", "{}", '{"abcd":1}'],
    ["timestamptz(3)", '{"2020-01-01T00:00:00Z":1}', '{"1000":1}', "[[1000,1]]"],
    ["string", '{"007":1}', "[[7,1]]"],
  ] as const) {
    const table = new MemoryTable();
    const value = `struct<v map<${keys}, int>>`;
    await table.send({ headers: { "samsa.types": JSON.stringify({ topic: memoryTableTopic, value }) }, value: "{}" });
    await table.send(...[fitting, ...changed].map((map) => `{"v":${map}}`));
    assert.deepEqual((await table.rows()).flatMap(Object.keys), ["v", ...changed.map(() => "kafka_unfit")], keys);
  }
});

test("after a field becomes JSON text, a string in it goes to kafka_unfit if its column would change it", async () => {
  for (const [first, json] of [
    [1, '"007"'],
    [true, '"TRUE"'],
    [0.5, '"18014398509481990"'],
    [0.5, " 18014398509481990\n"],
  ] as const)
    assert.deepEqual(Object.keys((await rowInEarlierColumn(first, "json", json)) as object), ["kafka_unfit"], json);
  for (const json of ["7", '"7"']) assert.deepEqual(await rowInEarlierColumn(1, "json", json), { v: 7 });
});

test("a map with the same binary or nested key twice goes to kafka_unfit", async () => {
  for (const [type, key, other] of [
    ["bytes", "AA==", "AQ=="],
    ["struct<a int>", { a: 1 }, { a: 2 }],
  ]) {
    const table = new MemoryTable({ listedColumns: `v map<${type}, int>` });
    const maps = [other, key].map((second) => [key, second].map((each, index) => [each, index]));
    await table.send(...maps.map((v) => JSON.stringify({ v })));
    const [distinct, repeated] = await table.rows();
    assert.deepEqual([distinct?.kafka_unfit, repeated], [undefined, unfit(maps[1])]);
  }
});

const millis = { type: "long", logicalType: "timestamp-millis" };

for (const [type, first, misfit] of [
  ["bytes", Buffer.of(1), "text"],
  ["long", 1, "007"],
  ["boolean", true, "TRUE"],
  [millis, 1, 1_700_000_000_000],
] as const)
  test(`the schemaless JSON value ${misfit} goes to kafka_unfit if its type differs, in flat and in nested columns`, async () => {
    const shapes = [
      [type, (v: unknown) => v, {}],
      [{ type: "array", items: type }, (v: unknown) => [v], { type: "array", items: {} }],
      [{ type: "map", values: type }, (v: unknown) => ({ k: v }), {}],
      [
        { type: "record", name: "S", fields: [{ name: "x", type }] },
        (x: unknown) => ({ x }),
        { type: "object", properties: { x: {} } },
      ],
    ] as const;
    for (const [nested, around, open] of shapes) {
      const table = new MemoryTable();
      const avro = table.encoder("AVRO", { type: "record", name: "R", fields: [{ name: "v", type: nested }] });
      const json = table.encoder("JSON", { type: "object", properties: { v: open } });
      await table.send({ value: avro({ v: around(first) }) });
      await table.send(JSON.stringify({ v: around(misfit) }), { value: json({ v: around(misfit) }) });
      const expected = unfit(around(misfit)).kafka_unfit;
      assert.deepEqual(
        (await table.rows()).map((row) => row.kafka_unfit),
        [undefined, expected, expected],
      );
    }
  });

test("untyped JSON is stored in a nested column if each value matches the JSON type of its field", async () => {
  const table = new MemoryTable();
  const fields = Object.entries({ n: list("long"), t: millis, s: "string" }).map(([name, type]) => ({ name, type }));
  const type = { type: "record", name: "S", fields };
  const encode = table.encoder("AVRO", { type: "record", name: "R", fields: [{ name: "v", type }] });
  await table.send({ value: encode({ v: { n: [7], t: 1000, s: "a" } }) });
  await table.send('{"v":{"n":[7],"t":"1970-01-01T00:00:01Z","s":"a"}}', '{"v":{"n":[null],"t":null}}');
  const [first, ...others] = await table.rows();
  assert.deepEqual(others, [first, { v: [[null], null, null] }]);
});

test("a list of numbers without a time unit does not fit a column of timestamp lists", async () => {
  assert.deepEqual(await rowsAfterChange([{ type: "array", items: millis }, [1]], [list("long"), [5]]), [unfit([5])]);
});

test("a map whose timestamp key loses its nanoseconds is also stored unchanged in the column kafka_unfit", async () => {
  const table = new MemoryTable({ listedColumns: "v map<timestamptz, int>" });
  const time = "1970-01-01T00:00:00.0000015Z";
  const maps = [{ [time]: 1 }, [[time, 1]]];
  await table.send(...maps.map((v) => JSON.stringify({ v })));
  assert.deepEqual(
    await table.rows(),
    maps.map((v) => ({ v: new Map([[1, 1]]), ...unfit(v) })),
  );
});

test("a negative record timestamp other than -1 is stored in the column kafka_unfit", async () => {
  const table = new MemoryTable();
  await table.send({ value: "{}", timestamp: -1 }, { value: "{}", timestamp: -5000 });
  assert.deepEqual(await table.rows("kafka_timestamp"), [{}, { kafka_unfit: '{"kafka_timestamp":-5000}' }]);
});

test("a Protobuf Timestamp beyond the range of its column goes to kafka_unfit", async () => {
  const table = new MemoryTable();
  const schema = 'import "google/protobuf/timestamp.proto"; message M { optional google.protobuf.Timestamp v = 1; }';
  await table.send({ value: table.encoder("PROTOBUF", schema)({ v: { seconds: 1.7e15 } }) });
  assert.deepEqual(await table.rows(), [unfit("+53872825-06-17T22:13:20.000000Z")]);
});

test("a decimal column decodes Debezium's base64 { value, scale }, and sends similar JSON objects to the kafka_unfit column", async () => {
  const table = new MemoryTable({ listedColumns: "v decimal(12,2)" });
  const others = [{ value: "1234", currency: "EUR" }, { value: "1234", scale: 2 }, { value: "free" }];
  await table.send(...[{ value: "BM4=", scale: 2 }, ...others].map((v) => JSON.stringify({ v })));
  assert.deepEqual(await table.rows(), [{ v: 1230n }, ...others.map(unfit)]);
});

const jsonText = { type: "string", "connect.name": "io.debezium.data.Json" };
const recordOf = (type: unknown, ...names: string[]) => ({
  type: "record",
  name: "S",
  fields: names.map((name) => ({ name, type })),
});
const listedRows = (column: string, type: unknown, v: unknown) => rowsAfterChange([type, v], [type, v], `v ${column}`);

test("a listed time unit applies to numbers in JSON text, in unions, in map keys and in fields of another case", async () => {
  const at = recordOf("long", "at");
  for (const [column, type, value, v] of [
    ["timestamptz(3)", jsonText, "5", 5000],
    ["struct<at timestamptz(3)>", jsonText, '{"at":5}', [5000]],
    ["struct<at timestamptz(3)>", [at, "string"], { at: 5 }, [5000]],
    ["struct<at date>", [at, "string"], { at: 5 }, [5]],
    ["struct<long timestamptz(3)>", ["long", "string"], 5, [5000]],
    ["list<struct<AT timestamptz(3)>>", { type: "array", items: at }, [{ at: 5 }], [[5000]]],
  ] as const)
    assert.deepEqual(await listedRows(column, type, value), [{ v }], column);
  const table = new MemoryTable({ listedColumns: "v map<timestamptz(3), int>" });
  await table.send({ value: table.encoder("PROTOBUF", "message M { map<int64, int32> v = 1; }")({ v: { 5: 1 } }) });
  assert.deepEqual(await table.rows(), [{ v: new Map([[5000, 1]]) }]);
});

test("JSON text or a union with a field that its listed struct lacks goes to kafka_unfit", async () => {
  for (const [type, value] of [
    [jsonText, '{"a":1,"b":2}'],
    [[recordOf("long", "a", "b"), "string"], { a: 1, b: 2 }],
  ])
    assert.notEqual((await listedRows("struct<a long>", type, value))[0]?.kafka_unfit, undefined);
  const union = [recordOf(["null", "long"], "a", "b"), "string"];
  assert.deepEqual(await listedRows("struct<a long>", union, { a: 1, b: null }), [{ v: [1] }]);
});

test("after a timestamp becomes JSON text or a number in a union, its value goes to kafka_unfit", async () => {
  const before = [[recordOf(millis, "at"), "string"], { at: 1 }] as const;
  assert.notEqual((await rowsAfterChange([millis, 1], [jsonText, "5"]))[0]?.kafka_unfit, undefined);
  const [row] = await rowsAfterChange(before, [[recordOf("long", "at"), "string"], { at: 5 }]);
  assert.notEqual(row?.kafka_unfit, undefined);
});

test("a Protobuf Date without a year goes to kafka_unfit", async () => {
  const table = new MemoryTable();
  const encode = table.encoder(
    "PROTOBUF",
    'import "google/type/date.proto"; message M { optional google.type.Date v = 1; }',
  );
  await table.send(...[0, 1].map((year) => ({ value: encode({ v: { year, month: 1, day: 1 } }) })));
  assert.deepEqual(await table.rows(), [unfit({ year: 0, month: 1, day: 1 }), { v: -719_162 }]);
});
