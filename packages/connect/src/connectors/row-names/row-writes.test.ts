/** Rows whose keys have the same text. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Data, SinkRecord } from "../../connector/index.ts";
import { sinkRecordToRowChange } from "../../connector/rows/row-change.ts";
import { changesWithRowNames, type DocumentFields, planRowWrites, unreadableDocument } from "./row-writes.ts";

async function reported(stored: DocumentFields | undefined, ...texts: readonly (string | null)[]): Promise<string> {
  const changes = texts.flatMap((text) => {
    const data = { value: { id: 1, text } };
    const record = { topic: "words", key: data, value: data, headers: [] } as unknown as SinkRecord;
    const change = sinkRecordToRowChange(record, true)!;
    return changesWithRowNames(change, change.key!, String);
  });
  const problems: string[] = [];
  await planRowWrites(changes, {
    ...{ isPlaceholder: () => false, keepsFields: false },
    report: (problem) => problems.push(...problem.details),
    read: async (names) => names.map(() => stored),
  });
  return problems.join();
}

test("a key with null and one with the text null are reported if one replaces the other", async () => {
  assert.match(await reported(undefined, null, "null"), /null and the text null/);
  assert.match(await reported({ id: 1, text: "null" }, null), /null and the text null/);
  // A hash has no field for null.
  assert.match(await reported({ id: "1" }, "null"), /null and the text null/);
  assert.equal(await reported({ id: "1" }, null, null), "");
  assert.equal(await reported(undefined, "null", "null"), "");
});

test("a key with a colon gets an escaped name if a stored key with null has the same text", async () => {
  const data = { value: { a: "null:null", b: "x" } };
  const change = sinkRecordToRowChange({ key: data, value: data, headers: [] } as unknown as SinkRecord, true)!;
  const [write] = await planRowWrites(changesWithRowNames(change, change.key!, String), {
    ...{ isPlaceholder: () => false, keepsFields: false, report() {} },
    read: async () => [{ a: null, b: "null:x" }],
  });
  assert.equal(write?.name, "null%3Anull,x");
});

test("a key with a colon is reported if the stored row lacks one of its columns", async () => {
  const data = { value: { a: "x:y", b: "z" } };
  const change = sinkRecordToRowChange({ key: data, value: data, headers: [] } as unknown as SinkRecord, true)!;
  const planning = planRowWrites(changesWithRowNames(change, change.key!, String), {
    ...{ isPlaceholder: () => false, keepsFields: false },
    report: assert.ifError,
    read: async () => [{ title: "other" }],
  });
  await assert.rejects(planning, /can replace each other/);
});

test("an unchanged large value is reported if the stored row lacks it, and fails if an unreadable row is replaced", async () => {
  const record = { topic: "words", key: { value: { id: 1 } }, value: { value: { id: 1, text: "same" } }, headers: [] };
  const change = sinkRecordToRowChange(record as unknown as SinkRecord, true)!;
  const changes = changesWithRowNames(change, change.key!, String);
  for (const keepsFields of [false, true]) {
    const plan = (stored: DocumentFields) =>
      planRowWrites([...changes, ...changes], {
        ...{ isPlaceholder: (value) => value === "same", keepsFields },
        report: assert.ifError,
        read: async () => [stored],
      });
    await plan({ id: 1, text: "long" });
    await assert.rejects(plan({ id: 1 }), /lack large values/);
    await assert.rejects(plan({ id: 1, text: null }), /lack large values/);
    if (keepsFields) await plan(unreadableDocument);
    else await assert.rejects(plan(unreadableDocument), /needs their unchanged large values/);
  }
});

test("an unchanged large value without a stored row is reported unless its record is superseded", async () => {
  const plan = (...headers: readonly object[]) => {
    const record = { key: { value: { id: 1 } }, value: { value: { id: 1, body: "same" } }, headers };
    const change = sinkRecordToRowChange(record as unknown as SinkRecord, true)!;
    return planRowWrites(changesWithRowNames(change, change.key!, String), {
      keepsFields: false,
      isPlaceholder: (value) => value === "same",
      report: assert.ifError,
      read: async () => [],
    });
  };
  await plan({ key: "__samsa.superseded", value: "true" });
  await assert.rejects(plan(), /lack large values/);
});

function writesOf(key: Data): string[] {
  const change = sinkRecordToRowChange({ key, value: { value: {} }, headers: [] } as unknown as SinkRecord, false)!;
  return changesWithRowNames(change, change.key!, String).map(
    (each) => `${each.change.row ? "set" : "delete"} ${each.name}`,
  );
}

test("a key with nested bytes, such as Debezium's decimal, has the name that the first release gave it", () => {
  for (const id of [{ scale: 0, value: Buffer.of(7) }, [Buffer.of(7)]])
    assert.deepEqual(writesOf({ value: { id } }), [`set ${JSON.stringify(id)}`]);
});

test("a row with a float32 in its key deletes the name with the digits of a double", () => {
  const schema = { type: "struct", fields: [{ field: "id", type: "float" }] } as const;
  const expected = ["delete 1.100000023841858", "set 1.1"];
  assert.deepEqual(writesOf({ schema, value: { id: 1.1 } }), expected);
  assert.deepEqual(writesOf({ schema: { type: "float" }, value: 1.1 }), expected);
  assert.deepEqual(writesOf({ schema, value: { id: 1.5 } }), ["set 1.5"]);
  assert.deepEqual(writesOf({ schema: { type: "double" }, value: 1.1 }), ["set 1.1"]);
  // JSON can have a number that no float32 has, and the nearest one can be the key of another row.
  assert.deepEqual(writesOf({ schema, value: { id: 16_777_217 } }), ["set 16777217"]);
});
