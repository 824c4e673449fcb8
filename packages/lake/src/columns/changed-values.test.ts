/** A value that its column would change is in `kafka_unfit`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { MemoryTable, memoryTopic } from "../testing/memory-table.ts";

/** Returns the rows of the values with the second schema. */
async function rowsAfterChange(
  [before, first]: readonly [unknown, unknown],
  [after, ...values]: readonly [unknown, ...unknown[]],
  listedColumns = "",
): Promise<readonly object[]> {
  const table = new MemoryTable({ listedColumns });
  const encoder = (type: unknown) =>
    table.encoder("AVRO", { type: "record", name: "R", fields: [{ name: "v", type }] });
  await table.send({ value: encoder(before)({ v: first }) });
  await table.send(...values.map((v) => ({ value: encoder(after)({ v }) })));
  return (await table.rows()).slice(1);
}

const unfit = (v: unknown) => ({ kafka_unfit: JSON.stringify({ v }) });
const list = (items: string) => ({ type: "array", items });

test("after a field becomes a string, a value fits the old column only if it converts back to the same string", async () => {
  assert.deepEqual(await rowsAfterChange(["int", 1], ["string", "7", "007"]), [{ v: 7 }, unfit("007")]);
  assert.deepEqual(await rowsAfterChange(["double", 1], ["string", "1.1", "1.10"]), [{ v: 1.1 }, unfit("1.10")]);
  assert.deepEqual(await rowsAfterChange(["boolean", true], ["string", "TRUE"]), [unfit("TRUE")]);
  assert.deepEqual(await rowsAfterChange(["int", 1], [["int", "string"], 2, "007"]), [{ v: 2 }, unfit("007")]);
  const lists = await rowsAfterChange([list("int"), [1]], [list("string"), ["7"], ["007"]]);
  assert.deepEqual(lists, [{ v: [7] }, unfit(["007"])]);
  assert.deepEqual(await rowsAfterChange(["string", "1"], ["string", "007"], "v int"), [{ v: 7 }]);
});

test("a field that changes between bytes and string is not converted through base64", async () => {
  const bytes = Buffer.from("abcd");
  assert.deepEqual(await rowsAfterChange(["bytes", bytes], ["string", "abcd"]), [unfit("abcd")]);
  assert.deepEqual(await rowsAfterChange([list("bytes"), [bytes]], [list("string"), ["abcd"]]), [unfit(["abcd"])]);
  assert.deepEqual(await rowsAfterChange(["string", "abcd"], ["bytes", bytes]), [unfit("YWJjZA==")]);
  assert.deepEqual(await rowsAfterChange(["bytes", bytes], ["bytes", bytes], "v string"), [{ v: "YWJjZA==" }]);
});

test("a string column keeps the base64 of a JSON field that the header declares as bytes", async () => {
  const table = new MemoryTable();
  const headers = { "samsa.types": JSON.stringify({ topic: memoryTopic, value: "struct<v bytes>" }) };
  await table.send('{"v":"AAAA"}');
  await table.send({ headers, value: '{"v":"AAAB"}' });
  assert.deepEqual(await table.rows(), [{ v: "AAAA" }, { v: "AAAB" }]);
});

test("a time string keeps its microseconds, and is also in kafka_unfit if it has more digits", async () => {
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
