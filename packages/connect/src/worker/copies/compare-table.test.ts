/** Comparisons of a table with a copy that is behind, differs, or changes meanwhile. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  compareTable,
  differencesMax,
  type SourceRow,
  type TableAndCopy,
  withoutChangedRows,
} from "./compare-table.ts";
import { hashOf } from "./row-buckets.ts";

const rowOf = ([name, value]: readonly [string, string]): SourceRow => ({
  name,
  hashes: [hashOf(value)],
  record: { key: { value: name }, value: { value } },
  size: value.length,
});

/** A change reaches the topic, and then the copy, only when the comparison waits for that. */
function openTable(rows: number) {
  const source = new Map(Array.from({ length: rows }, (_, id) => [String(id), "old"]));
  const copy = new Map(source);
  const unread: [string, string][] = [];
  const topic: [string, string][] = [];
  const hooks = { beforeRead: (): void => {} };
  let applied = 0;
  const end = () => [{ topic: "t", partition: 0, offset: topic.length }];
  const sides: TableAndCopy = {
    async *readSource() {
      hooks.beforeRead();
      yield Array.from(source, rowOf);
    },
    async *readCopy() {
      yield Array.from(copy, rowOf);
    },
    async waitForCopy() {
      for (const [key, value] of topic.slice(applied)) copy.set(key, value);
      applied = topic.length;
      return end();
    },
    async waitForSource() {
      topic.push(...unread.splice(0));
      return end();
    },
    async *readTopic([from]) {
      yield topic.slice(from?.offset).map(rowOf);
    },
  };
  const change = (key: string, value: string): void => {
    source.set(key, value);
    unread.push([key, value]);
  };
  return { sides, copy, change, hooks };
}

const differencesOf = async (sides: TableAndCopy): Promise<string[]> =>
  (await compareTable(sides)).differences.map(({ kind, name }) => `${kind} ${name}`).sort();

test("a comparison names changed, missing and extra rows, and two rows that have swapped their values", async () => {
  const { sides, copy, change } = openTable(1000);
  change("5", "new");
  assert.deepEqual(await differencesOf(sides), []);
  copy.set("5", "old").set("6", "new").set("x", "old").delete("7");
  assert.deepEqual(await differencesOf(sides), ["changed 5", "changed 6", "extra x", "missing 7"]);
});

test("a row that changes during each attempt is right if the copy follows it, and hides no real difference", async () => {
  const { sides, copy, change, hooks } = openTable(10);
  let version = 0;
  hooks.beforeRead = () => change("1", String(version++));
  copy.delete("2");
  const { differences, changing } = await compareTable(sides);
  assert.deepEqual([differences.map(({ name }) => name), changing], [["2"], 0]);
});

test("a row that changes during each attempt stays undecided if the copy keeps an old version", async () => {
  const { sides, change, hooks } = openTable(1);
  let version = 0;
  hooks.beforeRead = () => change("0", String(version++));
  sides.readCopy = async function* () {
    yield [rowOf(["0", "old"])];
  };
  const { differences, changing } = await compareTable(sides);
  assert.deepEqual([differences, changing], [[], 1]);
});

test("a repair leaves out a row that has changed since its comparison", async () => {
  const { sides, copy, change } = openTable(2);
  copy.clear();
  const comparison = await compareTable(sides);
  change("0", "newer");
  await sides.waitForSource();
  assert.deepEqual(
    (await withoutChangedRows(sides, comparison)).map(({ name }) => name),
    ["1"],
  );
});

test("a comparison with too many differences ends, and says that it is not complete", async () => {
  const { sides, copy } = openTable(differencesMax + 1);
  copy.clear();
  const { differences, isComplete } = await compareTable(sides);
  assert.deepEqual([differences.length, isComplete], [differencesMax, false]);
});

test("a second row with the key of a source's row is extra, and has that row's record, so a repair deletes no right row", async () => {
  const { sides } = openTable(1);
  sides.readCopy = async function* () {
    yield ["old", "other"].map((content) => rowOf(["0", content]));
  };
  const { differences } = await compareTable(sides);
  assert.deepEqual(differences, [
    { kind: "extra", name: "0", source: rowOf(["0", "old"]), copy: rowOf(["0", "other"]) },
  ]);
});
