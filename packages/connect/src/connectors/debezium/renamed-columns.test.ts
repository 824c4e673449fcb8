/** Which renames SQL follows, and for which columns it must wait. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TableFingerprint } from "../postgresql/reading/table-fingerprints.ts";
import { RenamedColumns } from "./renamed-columns.ts";

/** A table whose first column is its key. `alter` takes the names by position, with `-` for a dropped column. */
function openTable(first: string, stored: object = {}) {
  const renames = new RenamedColumns(true);
  const marksOf = (names: string, earlier: TableFingerprint["columns"] = []): TableFingerprint["columns"] =>
    names.split(" ").flatMap((name, at) => {
      if (name !== "-") return [[at, name, 0, 0, null]];
      return earlier.filter(([position, own]) => position === at && !names.split(" ").includes(own));
    });
  let known: TableFingerprint = {
    id: 1,
    fileId: 1,
    entry: "",
    key: [0],
    partitions: [],
    columns: marksOf(first),
    ...stored,
  };
  function alter(names: string, id = 1): string {
    const columns = names
      .split(" ")
      .map((name, position) => ({ name, position, isPrimaryKey: position === 0, isInIdentityIndex: false }))
      .filter(({ name }) => name !== "-");
    const isValue = ({ name, position }: { name: string; position: number }) => position > 0 && name !== "secret";
    const { formerNames, cause } = renames.survey({ name: "t", id, columns, isValue }, known);
    known = { id, fileId: 1, entry: "", key: [0], partitions: [], columns: marksOf(names, known.columns), formerNames };
    const listed = columns.map(({ name }) => renames.allNamesOf("t", name).join(">")).join(" ");
    if (cause === undefined) return listed;
    return `${listed}, snapshot ${cause.columns.length === 0 ? "in the background" : `of ${cause.columns}`}`;
  }
  return { alter, renames };
}

test("a column keeps its former names until another column gets one of them", () => {
  const { alter } = openTable("id a x");
  assert.equal(alter("id b x"), "id a>b x, snapshot in the background");
  assert.equal(alter("id c y"), "id a>b>c x>y, snapshot in the background");
  assert.equal(alter("id c y"), "id a>b>c x>y");
  assert.equal(alter("id c y A"), "id c x>y A, snapshot of c,y,a,b");
  assert.equal(alter("id c - A"), "id c A");
  assert.equal(alter("id c - A x"), "id c A x, snapshot of x");
});

test("a swap, a reused name, a key, an exclusion and another table give no former names", () => {
  for (const [names, id] of [
    ["id x a"],
    ["id b x a"],
    ["id x -"],
    ["code a x"],
    ["id secret x"],
    ["id b x", 2],
  ] as const)
    assert.equal(openTable("id a x").alter(names, id), names.replace(" -", ""));
});

test("a rename that does not fit into the header ends the former names", () => {
  const { alter } = openTable("id a0");
  for (let number = 1; number <= 8; number++) assert.match(alter(`id a${number}`), /a0>.* in the background/);
  assert.match(alter("id a9"), /^id a9, snapshot/);
});

test("SQL waits for records that have the new name without the former one", () => {
  const { alter, renames } = openTable("id a");
  renames.formerNamesOf("t", "b");
  assert.equal(alter("id b"), "id a>b, snapshot of b");
});

test("a table for which Samsa 0.13 has skipped a snapshot gets it once", () => {
  for (const [stored, listed] of [
    ['{"formerNames":[[1,["a"]]],"hasRowsWithFormerNames":true}', "id a>b"],
    ['{"missingValues":[[1,"7"]],"hasRowsWithFormerNames":true}', "id b"],
    ['{"nullColumns":[1]}', "id b"],
  ] as const) {
    const { alter } = openTable("id b", JSON.parse(stored));
    assert.deepEqual([alter("id b"), alter("id b")], [`${listed}, snapshot in the background`, listed]);
  }
});
