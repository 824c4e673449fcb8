/** Which renames keep their rows, and which need a snapshot. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TableFingerprint } from "../postgresql/reading/table-fingerprints.ts";
import { RenamedColumns } from "./renamed-columns.ts";

/** A table whose first column is its key. `alter` takes the names by position, with `-` for a dropped column. */
function openTable(first: string) {
  const readers = { isCopied: false, hasGroup: async () => false };
  const renames = new RenamedColumns({
    findCopied: async (topics) => (readers.isCopied ? [...topics] : []),
    findConsumed: async (topics) => ((await readers.hasGroup()) ? [...topics] : []),
  });
  const marksOf = (names: string, earlier: TableFingerprint["columns"] = []): TableFingerprint["columns"] =>
    names.split(" ").flatMap((name, at) => {
      if (name !== "-") return [[at, name, 0, 0, null]];
      return earlier.filter(([position, own]) => position === at && !names.split(" ").includes(own));
    });
  let known: TableFingerprint = { id: 1, fileId: 1, entry: "", key: [0], partitions: [], columns: marksOf(first) };
  async function alter(names: string, id = 1): Promise<string> {
    const columns = names
      .split(" ")
      .map((name, position) => ({ name, position, isPrimaryKey: position === 0, isInIdentityIndex: false }))
      .filter(({ name }) => name !== "-");
    const isValue = ({ name, position }: { name: string; position: number }) => position > 0 && name !== "secret";
    await renames.beginSurvey(known.hasRowsWithFormerNames ? ["topic"] : []);
    const { formerNames, cause, hasRowsWithFormerNames } = await renames.survey(
      { name: "t", id, columns, isValue },
      "topic",
      known,
    );
    const { hasRowsWithFormerNames: _, ...rest } = known;
    const isPending = hasRowsWithFormerNames && cause === undefined;
    known = {
      ...rest,
      id,
      columns: marksOf(names, known.columns),
      formerNames,
      ...(isPending && { hasRowsWithFormerNames }),
    };
    const listed = columns.map(({ name }) => renames.allNamesOf("t", name).join(">")).join(" ");
    return cause === undefined ? listed : `${listed}, snapshot of ${cause.columns}`;
  }
  return { alter, readers, renames };
}

test("a column keeps its former names until another column gets one of them", async () => {
  const { alter } = openTable("id a x");
  assert.equal(await alter("id b x"), "id a>b x");
  assert.equal(await alter("id c y"), "id a>b>c x>y");
  assert.equal(await alter("id c y"), "id a>b>c x>y");
  assert.equal(await alter("id c y A"), "id c x>y A, snapshot of c,y,a,b");
  assert.equal(await alter("id c - A"), "id c A");
  assert.equal(await alter("id c - A x"), "id c A x, snapshot of x");
});

test("a swap, a reused name, a key, an exclusion and another table give no former names", async () => {
  for (const [names, id] of [
    ["id x a"],
    ["id b x a"],
    ["id x -"],
    ["code a x"],
    ["id secret x"],
    ["id b x", 2],
  ] as const)
    assert.equal(await openTable("id a x").alter(names, id), names.replace(" -", ""));
});

test("a rename that does not fit into the header ends the former names", async () => {
  const { alter } = openTable("id a0");
  for (let number = 1; number <= 8; number++) assert.doesNotMatch(await alter(`id a${number}`), /snapshot/);
  assert.match(await alter("id a9"), /^id a9, snapshot/);
});

test("a sink gets one snapshot, also if it is added later", async () => {
  const { alter, readers } = openTable("id a");
  assert.equal(await alter("id b"), "id a>b");
  readers.isCopied = true;
  assert.equal(await alter("id b"), "id a>b, snapshot of b");
  assert.equal(await alter("id b"), "id a>b");
  assert.equal(await alter("id c"), "id a>b>c, snapshot of c");
});

test("groups that cannot be listed, and records that have the new name without the former one, cause a snapshot", async () => {
  const [first, second] = [openTable("id a"), openTable("id a")];
  first.readers.hasGroup = () => Promise.reject(new Error("no coordinator"));
  second.renames.formerNamesOf("t", "b");
  for (const { alter } of [first, second]) assert.equal(await alter("id b"), "id a>b, snapshot of b");
});

test("a consumer group that begins later gets one snapshot, and a search that fails or hangs delays no survey", async () => {
  const { alter, readers } = openTable("id a");
  await alter("id b");
  const countSnapshots = async (hasGroup: typeof readers.hasGroup): Promise<number> => {
    readers.hasGroup = hasGroup;
    let count = 0;
    for (let survey = 0; survey < 30; survey++) if (/snapshot/.test(await alter("id b"))) count++;
    return count;
  };
  assert.equal(await countSnapshots(async () => false), 0);
  assert.equal(await countSnapshots(() => Promise.reject(new Error("no coordinator"))), 0);
  assert.equal(await countSnapshots(() => new Promise(() => {})), 0);
  assert.equal(await countSnapshots(async () => true), 1);
});
