/** The records of one row can be in several partitions: after a change of its primary key, or of the number of partitions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultUnavailablePlaceholder } from "@samsa/values";
import { MemoryTable, type SentRecord, tableWarningsOf } from "../testing/memory-table.ts";

const keyOf = (id: number) => `{"id":${id}}`;

function row(partition: number, timestamp: number, id: number, text = defaultUnavailablePlaceholder): SentRecord {
  return { partition, timestamp, key: keyOf(id), value: JSON.stringify({ text }) };
}

/** The records with which Debezium changes a primary key. Each side is a partition and an id. */
function keyChange(timestamp: number, from: readonly [number, number], to: readonly [number, number]): SentRecord[] {
  const deletion = { ...row(from[0], timestamp, from[1]), headers: { "__debezium.newkey": keyOf(to[1]) } };
  return [
    { ...deletion, value: '{"op":"d","source":{},"before":{},"after":null}' },
    { ...deletion, value: null },
    { ...row(to[0], timestamp, to[1]), headers: { "__debezium.oldkey": keyOf(from[1]) } },
  ];
}

async function textsOf(table: MemoryTable): Promise<Record<string, unknown>> {
  const rows = await table.rows("kafka_key");
  return Object.fromEntries(rows.map((each) => [JSON.parse(String(each.kafka_key)).id, each.text ?? each.kafka_unfit]));
}

const unknownText = JSON.stringify({ text: defaultUnavailablePlaceholder });

for (const [one, other] of [
  [0, 1],
  [1, 0],
] as const) {
  test(`a row keeps its unchanged TOAST value when a key change moves it from partition ${one} to ${other}`, async () => {
    const table = new MemoryTable({ isLatest: true });
    await table.send(row(one, 1, 1, "first"));
    await table.send(row(one, 2, 1, "second"), ...keyChange(2, [one, 1], [other, 2]), row(one, 2, 1, "another row"));
    assert.deepEqual(await textsOf(table), { 1: "another row", 2: "second" });
    await table.send(
      ...keyChange(3, [one, 1], [one, 3]),
      ...keyChange(3, [other, 2], [one, 1]),
      ...keyChange(3, [one, 3], [other, 2]),
    );
    assert.deepEqual(await textsOf(table), { 1: "second", 2: "another row" });
  });

  test(`after a key change, an unchanged TOAST value is unknown if the old row in partition ${one} was deleted in an earlier commit`, async () => {
    const table = new MemoryTable({ isLatest: true });
    const change = keyChange(2, [one, 1], [other, 2]);
    await table.send(row(one, 1, 1, "first"), ...change.slice(0, 2), row(one, 2, 1, "another row"));
    await table.send(...change.slice(2));
    assert.deepEqual(await textsOf(table), { 1: "another row", 2: unknownText });
  });

  for (const recordsMax of [2, 100])
    test(`a key that moves from partition ${one} to ${other} keeps its latest TOAST value, with ${recordsMax} records per commit`, async () => {
      const table = new MemoryTable({ isLatest: true, recordsMax });
      await table.send(row(one, 1, 1, "first"));
      await table.send(...[2, 3, 4, 5, 6].map((time) => row(one, time, 1, `at ${time}`)), row(other, 7, 1));
      assert.deepEqual(await textsOf(table), { 1: "at 6" });
      await table.send(row(other, 8, 1, "latest"));
      await table.send(row(one, 7, 1, "outdated"), row(other, 9, 1));
      assert.deepEqual(await textsOf(table), { 1: "latest" });
    });
}

test("a backlog with many tombstones in several partitions takes few commits", async () => {
  const table = new MemoryTable({ isLatest: true, recordsMax: 40 });
  const records = Array.from({ length: 800 }, (_, time) => {
    const id = time % 40;
    // The partitions have different rates.
    const partition = [0, 0, 0, 0, 1, 1, 2, 2, 3, 3][id % 10] ?? 0;
    return { ...row(partition, time, id, "text"), ...(time % 3 === 0 && { value: null }) };
  });
  await table.send(...records);
  assert.equal((await table.rows()).length, records.slice(-40).filter(({ value }) => value !== null).length);
  const commits = (await table.metadata()).snapshots.length;
  assert(commits <= 10, `${commits} commits`);
});

test("a table warns if a key change omits a TOAST value, because a repeated swap of keys would swap the values back", async () => {
  const table = new MemoryTable({ isLatest: true });
  const moved = { "__debezium.oldkey": keyOf(9) };
  await table.send(row(0, 1, 1, "first"), row(0, 1, 1), { ...row(0, 1, 2, "queried"), headers: moved });
  await table.send({ ...row(0, 1, 8), headers: { ...moved, "__samsa.superseded": "true" } });
  assert.deepEqual(tableWarningsOf(await table.metadata()), []);
  await table.send(...keyChange(2, [0, 1], [0, 3]));
  assert.match(tableWarningsOf(await table.metadata()).join(), /large values of other rows/);
});
