/** Tables in another catalog: each record is one row whatever fails, and wrong settings are named. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ObjectStoreError } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { printJson } from "@samsa/values";
import { evolveColumns, initialColumns } from "../columns/schema-evolution.ts";
import { toTableRows } from "../columns/table-rows.ts";
import { LakeError } from "../lake-error.ts";
import { removeOrphanFiles } from "../maintenance/remove-orphans.ts";
import { appendRows } from "../table/append-rows.ts";
import {
  committedOffsetsOf,
  createTableMetadata,
  currentSchema,
  type Snapshot,
  type TableMetadata,
  topicOfTable,
} from "../table/table-metadata.ts";
import type { TableVersion } from "../table/table-versions.ts";
import { Warehouse } from "../table/warehouse.ts";
import { FakeCatalog } from "../testing/fake-catalog.ts";
import { MemoryObjectStore } from "../testing/memory-store.ts";
import { tableWarningsOf } from "../testing/memory-table.ts";
import { readSnapshotRows } from "../testing/rows-of.ts";
import { decodeJsonValue } from "../values/json-values.ts";
import { CatalogClient } from "./catalog-client.ts";
import type { CatalogSettings } from "./catalog-settings.ts";
import { CatalogMetadataStore, type ObjectStoreConfig } from "./catalog-versions.ts";

const { columns, lastId } = initialColumns;
const empty = createTableMetadata({
  ...{ uuid: "u", topic: "orders", topicId: "1", nowMs: 1, location: "" },
  ...{ columns, lastColumnId: lastId },
});
const recordsMax = 60;

class Lake {
  readonly store = new MemoryObjectStore();
  readonly catalog = new FakeCatalog();
  readonly world = createSimulation({ seed: 1 }).world("writer");
  /** What the catalog has reported about the store. */
  config: () => ObjectStoreConfig = () => ({});

  versions(changes: Partial<CatalogSettings & { readonly login: string }> = {}): CatalogMetadataStore {
    const { login = "samsa:secret", ...settings } = changes;
    const catalog = new CatalogClient({
      settings: { url: "http://catalog/api/", warehouse: "shop", namespace: "eu.kafka", scope: "catalog", ...settings },
      login: login === "" ? undefined : { name: "LOGIN", read: async () => `${login}\n` },
      clock: this.world.clock,
      request: this.catalog.request,
    });
    return new CatalogMetadataStore({
      catalog,
      table: "orders",
      random: this.world.random,
      openFiles: (_, config) => {
        this.config = config;
        return new Warehouse({ store: this.store, url: "s3://lake/wh", prefix: "" });
      },
    });
  }
}

/** Adds a few of the missing records of a partition. Returns false if there are none. */
async function writeSome(
  { world: { random } }: Lake,
  versions: CatalogMetadataStore,
  partition: number,
): Promise<boolean> {
  const version = (await versions.load()) ?? (await versions.create(empty));
  const from = committedOffsetsOf(version.metadata).get(partition) ?? 0;
  if (from === recordsMax) return false;
  const count = 1 + random.integer(Math.min(9, recordsMax - from));
  const records = Array.from({ length: count }, (_, index) => ({
    ...{ partition, offset: from + index, timestampMs: 0, key: null, headers: null },
    ...decodeJsonValue(Buffer.from(JSON.stringify({ [`column${(from + index) >> 4}`]: from + index }))),
  }));
  const { metadata } = version;
  const known = { columns: currentSchema(metadata).fields, lastId: metadata["last-column-id"] };
  const grown = evolveColumns(known, records);
  const offsets = new Map([[partition, from + count]]);
  const rows = { ...toTableRows(grown.columns, records), lastColumnId: grown.lastId, offsets };
  await appendRows({ warehouse: versions.warehouse, versions, random }, version, rows, 1);
  return true;
}

async function loaded(versions: CatalogMetadataStore): Promise<TableVersion> {
  const version = await versions.load();
  assert(version !== undefined);
  return version;
}

test("with an external catalog, each record becomes exactly one row despite injected failures", async () => {
  const lake = new Lake();
  const seen = { conflicts: 0, faults: 0 };
  const fault = () => {
    if (lake.world.random.integer(10) > 0) return undefined;
    seen.faults++;
    return lake.world.random.integer(2) === 0 ? "refused" : "lost response";
  };
  await lake.versions().load();
  lake.catalog.fault = fault;
  lake.store.fault = fault;
  const write = async (partition: number) => {
    const versions = lake.versions();
    for (;;) {
      try {
        if (!(await writeSome(lake, versions, partition))) return;
      } catch (error) {
        assert(error instanceof LakeError || error instanceof ObjectStoreError, String(error));
        if (error instanceof LakeError && error.problem === "conflict") seen.conflicts++;
      }
    }
  };
  await Promise.all([0, 0, 1].map(write));
  lake.catalog.fault = () => undefined;
  lake.store.fault = () => undefined;
  const versions = lake.versions();
  const { metadata } = await loaded(versions);
  const rows = await readSnapshotRows(versions.warehouse, metadata);
  assert.equal(new Set(rows.map((row) => `${row.kafka_partition}-${row.kafka_offset}`)).size, 2 * recordsMax);
  assert.equal(rows.length, 2 * recordsMax);
  for (const row of rows) assert.equal(row[`column${Number(row.kafka_offset) >> 4}`], row.kafka_offset);
  assert(seen.conflicts > 5 && seen.faults > 10, JSON.stringify(seen));
  assert([...lake.store.objects.keys()].every((key) => /^orders-1\/(data|metadata)\//.test(key)));
});

test("cleanup deletes unreferenced old files, but not the files of the external catalog", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  while (await writeSome(lake, versions, 0));
  const { metadata } = await loaded(versions);
  const old = `orders-1/data/000000000001-${"0".repeat(20)}.parquet`;
  for (const key of [old, "orders-1/metadata/v1.metadata.json"]) lake.store.objects.set(key, Buffer.of());
  const before = lake.store.objects.size;
  assert.equal(await removeOrphanFiles(versions.warehouse, versions, 10 * 86_400_000), 1);
  assert.equal(lake.store.objects.has(old), false);
  assert.equal(lake.store.objects.size, before - 1);
  assert.equal((await readSnapshotRows(versions.warehouse, metadata)).length, recordsMax);
});

test("a column that another engine adds concurrently causes a commit conflict", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  const version = await versions.create(empty);
  const add = (name: string) => {
    const schema = {
      ...currentSchema(empty),
      fields: [...columns, { id: 7, name, required: false, type: "int" as const }],
    };
    const updates = [
      { action: "add-schema", schema } as const,
      { action: "set-current-schema", "schema-id": -1 } as const,
    ];
    return versions.commit(version, { updates, nowMs: 1 });
  };
  await add("theirs");
  await assert.rejects(add("ours"), { problem: "conflict" });
});

test("a table in an external catalog can be reset to no rows and no offsets", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  while (await writeSome(lake, versions, 0));
  const properties = { "samsa.topic": "orders", "samsa.topic.id": "2" };
  await versions.replace(await loaded(versions), { ...empty, properties });
  const { metadata } = await loaded(versions);
  assert.deepEqual(await readSnapshotRows(versions.warehouse, metadata), []);
  assert.deepEqual(
    [metadata.snapshots.length, committedOffsetsOf(metadata), topicOfTable(metadata)?.topicId],
    [1, new Map(), "2"],
  );
  assert.deepEqual(currentSchema(metadata).fields, columns);
  while (await writeSome(lake, versions, 0));
  assert.equal((await readSnapshotRows(versions.warehouse, (await loaded(versions)).metadata)).length, recordsMax);
});

/** Replaces a table with rows after an engine has changed its metadata. */
async function replaceChanged(change: (metadata: TableMetadata) => Partial<TableMetadata>): Promise<TableMetadata> {
  const lake = new Lake();
  const versions = lake.versions();
  await writeSome(lake, versions, 0);
  const { metadata } = await loaded(versions);
  lake.catalog.tables.set("orders", printJson({ ...metadata, ...change(metadata) }));
  return (await versions.replace(await loaded(versions), empty)).metadata;
}

function withBranch({ refs, "current-snapshot-id": id }: TableMetadata): Partial<TableMetadata> {
  return { refs: { ...refs, audit: { type: "branch", "snapshot-id": id } } };
}

function partitionedAndSorted(columnId: number, transform: string): Partial<TableMetadata> {
  const fields = [{ "source-id": columnId, transform }];
  const specs = [...(empty["partition-specs"] ?? []), { "spec-id": 1, fields }];
  const defaults = { "default-spec-id": 1, "default-sort-order-id": 1 };
  return { ...defaults, "partition-specs": specs, "sort-orders": [{ "order-id": 1, fields }] };
}

test("a branch becomes a tag with another name when its table in an external catalog is replaced", async () => {
  const { refs, snapshots } = await replaceChanged(withBranch);
  const { main: _, ...others } = refs;
  const id = snapshots[0]?.["snapshot-id"];
  assert.deepEqual(others, { [`audit_${id}`]: { type: "tag", "snapshot-id": id } });
});

test("a replaced table in an external catalog keeps its name mapping only for tags", async () => {
  const properties = { "schema.name-mapping.default": "[]" };
  assert.deepEqual((await replaceChanged(() => ({ properties }))).properties, empty.properties);
  const tagged = await replaceChanged((metadata) => ({ properties, ...withBranch(metadata) }));
  assert.partialDeepStrictEqual(tagged.properties, properties);
});

test("a replaced table in an external catalog warns of each branch that begins at an earlier tag", async () => {
  const metadata = await replaceChanged(withBranch);
  const [tagged, emptied] = metadata.snapshots;
  assert(tagged !== undefined && emptied !== undefined);
  const later = { ...tagged, "snapshot-id": 5, "parent-snapshot-id": tagged["snapshot-id"], "sequence-number": 9 };
  const warningsWith = (branch: string, { "snapshot-id": id }: Snapshot) => {
    const refs = { ...metadata.refs, [branch]: { type: "branch", "snapshot-id": id } };
    return tableWarningsOf({ ...metadata, refs, snapshots: [tagged, emptied, later] }).join();
  };
  assert.equal(warningsWith("audit", emptied), "");
  for (const head of [tagged, later])
    for (const branch of ["audit", "main"])
      assert.match(warningsWith(branch, head), new RegExp(`branch ${branch} begins before .* rebuilt.* NULL`));
});

test("a replaced table in an external catalog is no longer partitioned or sorted by its earlier columns", async () => {
  for (const [columnId, transform, expected] of [
    [7, "identity", [0, 0, 1]],
    [7, "bucket[4]", [0, 0, 2]],
    [1, "identity", [1, 1, 2]],
  ] as const) {
    const metadata = await replaceChanged(() => partitionedAndSorted(columnId, transform));
    const { "default-spec-id": spec, "default-sort-order-id": order, "partition-specs": specs } = metadata;
    assert.deepEqual([spec, order, specs?.length], expected);
  }
});

test("a table in an external catalog is not replaced if a branch would lose its partition spec", async () => {
  const replaced = replaceChanged((metadata) => ({ ...withBranch(metadata), ...partitionedAndSorted(7, "identity") }));
  await assert.rejects(replaced, { problem: "refused", message: /Drop them first: audit/ });
});

test("a table keeps the external catalog's storage credentials after a commit", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  await writeSome(lake, versions, 0);
  assert.deepEqual(lake.config(), { "s3.region": "north", "s3.access-key-id": "given" });
});

test("a commit conflicts if the table was replaced or its offsets have moved meanwhile, also without rows", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  let version = await versions.create(empty);
  const storage = { warehouse: versions.warehouse, versions, random: lake.world.random };
  const moveOffset = (from: TableVersion) =>
    appendRows(storage, from, { ...toTableRows(columns, []), lastColumnId: lastId, offsets: new Map([[0, 5]]) }, 1);
  const replace = (from: TableVersion) => versions.replace(from, empty);
  for (const change of [replace, replace, moveOffset]) {
    const next = await change(version);
    await assert.rejects(moveOffset(version), { problem: "conflict" });
    version = next;
  }
});

test("an OAuth token that the catalog rejects is renewed", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  await versions.create(empty);
  lake.catalog.token = 100;
  assert((await versions.load()) !== undefined);
  assert.equal(lake.catalog.token, 101);
  assert((await lake.versions({ login: "token-101" }).load()) !== undefined, "a token instead of a client");
});

test("an invalid catalog setting is reported by name, with the catalog's error message", async () => {
  const lake = new Lake();
  const refusals = [
    [
      { url: "http://nowhere/api" },
      /^samsa\.tables\.location: http:\/\/nowhere does not respond: getaddrinfo ENOTFOUND$/,
    ],
    [
      { url: "http://catalog/wrong", login: "token-0" },
      /^samsa\.tables\.location: there is no Iceberg catalog at .* \(HTTP 404\)$/,
    ],
    [{ tokenUrl: "http://nowhere/token" }, /^samsa\.tables\.catalog\.oauth2\.server\.uri: http:\/\/nowhere /],
    [{ warehouse: "shoo" }, /^samsa\.tables\.catalog\.warehouse=shoo: .* responded: HTTP 404 No warehouse$/],
    [{ warehouse: undefined }, /^samsa\.tables\.catalog\.warehouse is not set: .* responded: HTTP 404 No warehouse$/],
    [
      { login: "samsa:wrong" },
      /^The token request to http:\/\/catalog\/api\/v1\/oauth\/tokens with LOGIN failed: HTTP 401 invalid_client$/,
    ],
    [{ login: "wrong" }, /^LOGIN is wrong: .* responded: HTTP 401 Not authorized$/],
    [{ login: "two words" }, /^LOGIN must be a token, or CLIENT_ID:CLIENT_SECRET$/],
    [{ login: "" }, /^SAMSA_TABLES_LOGIN is not set: .* HTTP 401 Not authorized$/],
  ] as const;
  for (const [settings, message] of refusals)
    await assert.rejects(lake.versions(settings).load(), { name: "LakeError", problem: "refused", message });
  const versions = lake.versions();
  await versions.load();
  lake.catalog.fault = () => "lost response";
  await assert.rejects(versions.load(), { name: "ObjectStoreError", problem: "unavailable" });
});

test("orphan file removal keeps the files of another Iceberg table in the same location", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  const fill = async () => {
    while (await writeSome(lake, versions, 0));
    return lake.catalog.tables.get("orders") ?? assert.fail();
  };
  const renamed = await fill();
  lake.catalog.tables.delete("orders");
  await versions.create(empty);
  const created = lake.catalog.tables.get("orders") ?? assert.fail();
  lake.catalog.tables.set("orders", created.replace('"table-uuid":"orders"', '"table-uuid":"successor"'));
  const tables = [renamed, await fill()];
  for (const table of tables) {
    lake.catalog.tables.set("orders", table);
    assert.equal(await removeOrphanFiles(versions.warehouse, versions, 10 * 86_400_000), 0);
  }
  await versions.replace(await loaded(versions), empty);
  assert((await removeOrphanFiles(versions.warehouse, versions, 10 * 86_400_000)) > 0);
  lake.catalog.tables.set("orders", renamed);
  assert.equal((await readSnapshotRows(versions.warehouse, (await loaded(versions)).metadata)).length, recordsMax);
});

test("snapshots and schemas are loaded in the order of their commits, although a catalog lists them in any order", async () => {
  const lake = new Lake();
  const versions = lake.versions();
  while (await writeSome(lake, versions, 0));
  const { metadata } = await loaded(versions);
  const reversed = { snapshots: metadata.snapshots.toReversed(), schemas: metadata.schemas.toReversed() };
  lake.catalog.tables.set("orders", printJson({ ...metadata, ...reversed }));
  assert.deepEqual((await loaded(versions)).metadata, metadata);
});
