/** Changes of tables whose snapshot is in progress. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { PgoutputChange } from "../pgoutput.ts";
import type { PostgresTableMapping } from "../records/table-mapping.ts";
import { TablesInSnapshot } from "./tables-in-snapshot.ts";

const keyless = {
  schema: "public",
  table: "items",
  columns: [{ name: "id", current: { isPrimaryKey: true } }, { name: "v" }],
  identity: [0],
  keySchema: undefined,
} as unknown as PostgresTableMapping;
const keyed: PostgresTableMapping = { ...keyless, keySchema: { type: "struct" } };
const change: PgoutputChange = { type: "delete", relationId: 1, before: ["7"] };
const records = [{ value: { value: "deletion" } }];
const truncate = { value: { value: "truncate" } };

/** The snapshot contains the transactions before 100. */
function restarted({ isRequested = false } = {}): TablesInSnapshot {
  const loading = new TablesInSnapshot({ unfinished: ["public.items"] });
  if (isRequested) loading.requireTruncate(keyed);
  loading.claim([keyed]);
  assert(loading.begin("100:100:"));
  return loading;
}

const isOutdated = (loading: TablesInSnapshot, shape: PostgresTableMapping, tuple: (string | null)[]): boolean =>
  loading.withoutOutdated(shape, [tuple]).length === 0;

test("a restarted PostgreSQL snapshot skips the rows for which a newer change has already been emitted", () => {
  const loading = restarted();
  assert.deepEqual(
    loading.admit({ shape: keyed, change, transactionId: 99 }, records, () => truncate),
    records,
  );
  assert.equal(isOutdated(loading, keyed, ["7"]), false);
  assert.deepEqual(
    loading.admit({ shape: keyed, change, transactionId: 100 }, records, () => truncate),
    records,
  );
  assert.deepEqual([isOutdated(loading, keyed, ["7"]), isOutdated(loading, keyed, ["8"])], [true, false]);
});

test("a change of a PostgreSQL row with the text null does not outdate a row with NULL", () => {
  const loading = restarted();
  const shape = { ...keyed, identity: [], columns: [{ name: "k" }] } as unknown as PostgresTableMapping;
  loading.admit({ shape, change: { ...change, before: ["null"] }, transactionId: 100 }, records, () => truncate);
  assert.deepEqual([isOutdated(loading, shape, ["null"]), isOutdated(loading, shape, [null])], [true, false]);
});

test("a change outdates a PostgreSQL row also if its partition has another replica identity than the table", () => {
  const wide = { ...keyed, identity: [0, 1] };
  for (const [table, partition, before] of [
    [keyed, wide, ["7", "a"]],
    [wide, keyed, ["7", null]],
  ] as const) {
    const loading = restarted();
    loading.admit({ shape: partition, change: { ...change, before }, transactionId: 100 }, records, () => truncate);
    assert.deepEqual([isOutdated(loading, table, ["7", "a"]), isOutdated(loading, table, ["8", "a"])], [true, false]);
  }
});

test("a change does not outdate another PostgreSQL row that shares its deferrable primary key", () => {
  for (const isInIdentityIndex of [true, false]) {
    const columns = [
      { name: "id", current: { isPrimaryKey: true, isInDeferrableKey: true } },
      { name: "v", isKey: true, current: { isInIdentityIndex } },
    ];
    const shape = { ...keyed, columns, identity: [isInIdentityIndex ? 1 : 0] } as unknown as PostgresTableMapping;
    const loading = restarted();
    loading.admit({ shape, change: { ...change, before: ["7", "a"] }, transactionId: 100 }, records, () => truncate);
    assert.deepEqual([isOutdated(loading, shape, ["7", "a"]), isOutdated(loading, shape, ["7", "b"])], [true, false]);
  }
});

test("the PostgreSQL source holds back new changes of a keyless table until the table's snapshot is complete", () => {
  const loading = restarted();
  for (const transactionId of [99, 100])
    assert.deepEqual(
      loading.admit({ shape: keyless, change, transactionId }, records, () => truncate),
      [],
    );
  assert.deepEqual(loading.finish("public.items"), records);
  assert.deepEqual(loading.unfinished, []);
});

test("a PostgreSQL snapshot writes one truncate record before the first row or change of a table with a key", () => {
  const admit = (loading: TablesInSnapshot, transactionId: number) =>
    loading.admit({ shape: keyed, change, transactionId }, records, () => truncate);
  const changed = restarted({ isRequested: true });
  assert.deepEqual(
    [99, 100, 101].map((id) => admit(changed, id)),
    [records, [truncate, ...records], records],
  );
  assert.deepEqual([changed.takeTruncate(keyed), isOutdated(changed, keyed, ["7"])], [false, true]);
  const read = restarted({ isRequested: true });
  assert.deepEqual([read.takeTruncate(keyed), admit(read, 100)], [true, records]);
});

test("the PostgreSQL source emits a keyless table's older changes before a snapshot that the user has requested", () => {
  const loading = restarted({ isRequested: true });
  assert.deepEqual(
    loading.admit({ shape: keyless, change, transactionId: 99 }, records, () => truncate),
    records,
  );
  assert.equal(loading.takeTruncate(keyless), true);
});

test("a table is exact but for its altered columns, also after a restart, until another cause concerns whole rows", () => {
  const history = { isStreamed: true, hasRows: true };
  const widenings = [
    (loading: TablesInSnapshot) => loading.expect(keyed, history),
    (loading: TablesInSnapshot) => loading.requireTruncate(keyed),
  ];
  for (const widen of widenings) {
    const first = new TablesInSnapshot({ unfinished: [] });
    first.expect(keyed, history, ["a"]);
    const loading = new TablesInSnapshot(first.progress);
    loading.expect(keyed, history, ["b", "a"]);
    assert.deepEqual(loading.outdatedColumns, { "public.items": ["a", "b"] });
    widen(loading);
    loading.expect(keyed, history, ["c"]);
    assert.deepEqual(loading.outdatedColumns, {});
  }
});
