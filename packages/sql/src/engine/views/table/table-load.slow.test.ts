/** Bulk loads of tables and indexes. The reference is a table whose operator takes the same records one by one. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { seedsOf } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { InMemoryStoreRows, type WholeTaskContext } from "@samsa/streams/internals";
import { postgresqlVersion } from "../../../language/settings/statement-version.ts";
import type { StoredTable, ViewIndex } from "../../../language/sources/source.ts";
import { bulkLoad } from "../../../storage/stores/lsm/entry-sorter.ts";
import { LsmRows } from "../../../storage/stores/lsm/lsm-rows.ts";
import { Run } from "../../../storage/stores/lsm/run.ts";
import { MemoryFile } from "../../../testing/memory-file.ts";
import { openTestService, runStatements } from "../../../testing/open-test-service.ts";
import type { PersistentQuery } from "../../catalogue/persistent-query.ts";
import type { TableRecord } from "../../dataflow/operators/latest-rows.ts";
import type { ResultStore } from "../task/result-store.ts";
import { openSection, sections, sharedStoreDefinition } from "../task/shared-store.ts";
import { WholeCircuit } from "../task/whole-circuit.ts";
import { buildTableTopology } from "./table-topology.ts";

type Random = ReturnType<ReturnType<typeof createSimulation>["world"]>["random"];

const service = openTestService();
service.version = postgresqlVersion;
runStatements(
  service,
  `CREATE TABLE t (id text PRIMARY KEY, n int, note text) WITH (STORED = true);
    CREATE INDEX ON t (n); CREATE INDEX ON t USING gin (note gin_trgm_ops);`,
);
const source = service.catalogue.sources.get("T") as StoredTable;
const { view } = buildTableTopology({} as PersistentQuery, source, "progress", () => {});
const [byNumber, byTrigrams] = source.stored.indexes as [ViewIndex, ViewIndex];

class Table {
  readonly files: MemoryFile[] = [];
  readonly storage = {
    rows: new InMemoryStoreRows(sharedStoreDefinition.groupBytes),
    writeChange: (key: Buffer, value: Buffer | null): void => {
      this.writtenBytes += key.length + (value?.length ?? 0);
    },
  };
  writtenBytes = 0;
  /** The most that one transaction has written. */
  commitBytesMax = 0;
  circuit!: WholeCircuit;
  createFile = (): MemoryFile => new MemoryFile();
  readonly #partitionCount: number;

  constructor(partitionCount: number, indexes: readonly ViewIndex[]) {
    this.#partitionCount = partitionCount;
    this.open(false, indexes);
  }

  get rows(): ResultStore {
    return this.circuit.result as ResultStore;
  }

  /** Without the states of the indexes. */
  get content(): string[] {
    const entries = Array.from(this.rows.scan("\0", "")).filter(([key]) => !key.startsWith("\x02"));
    return [String(this.rows.size), ...entries.map((entry) => JSON.stringify(entry))];
  }

  open(isLoaded: boolean, indexes: readonly ViewIndex[]): void {
    const context = {
      kafka: { cluster: { world: { clock: { nowMs: () => 0, monotonicMs: () => 0 } } } },
      inputs: { streamTimeMs: -1, watermarkMs: -1, partitionCount: this.#partitionCount },
      store: () => this.storage,
      outputRoom: () => undefined,
      openTemporaryFile: () => this.files[this.files.push(this.createFile()) - 1],
    } as unknown as WholeTaskContext;
    this.circuit = new WholeCircuit(view, context, { step: 0, isInStep: isLoaded, watermarkMs: -1 });
    this.rows.indexes.want(indexes, source);
  }

  async commit(isComplete: boolean): Promise<void> {
    const before = this.writtenBytes;
    await this.circuit.flush(0, isComplete);
    await this.circuit.run(this.circuit.updateIndexes(1));
    this.commitBytesMax = Math.max(this.commitBytesMax, this.writtenBytes - before);
  }

  /** As its task does. It stops once `crashes` returns true, and returns the position that the task has stored. */
  async read(records: readonly TableRecord[], crashes = (): boolean => false, first = 0): Promise<number> {
    const { circuit } = this;
    let position = first;
    for (let at = first; !crashes();) {
      while (at < records.length && !circuit.isFull() && !circuit.hasBacklog)
        circuit.addRecord(records[at++] as TableRecord, 1);
      await this.commit(at === records.length);
      if (!circuit.isLoading) position = at;
      if (at === records.length && !circuit.hasBacklog) break;
    }
    return position;
  }
}

/** Updates, deletions, bad values and omitted ones, often of the same keys. */
function randomRecords(random: Random, count: number, partitionCount: number): TableRecord[] {
  return Array.from({ length: count }, (_, offset) => {
    const [id, kind] = [`key ${random.integer(1500)}`, random.integer(12)];
    const note = kind === 0 ? null : `${random.integer(1e4)}`;
    const row = kind === 1 ? null : [id, random.integer(50), note, offset, kind === 2 ? [1] : null];
    return [[id], random.integer(partitionCount), offset + random.integer(300), row, kind === 0 ? [2] : []];
  });
}

async function referenceOf(records: readonly TableRecord[], partitionCount: number): Promise<string[]> {
  const table = new Table(partitionCount, []);
  table.open(true, [byNumber, byTrigrams]);
  await table.read([]);
  await table.read(records);
  return table.content;
}

const shorten = (context: TestContext, bytes: number): unknown => context.mock.property(bulkLoad, "sliceBytes", bytes);

for (const seed of seedsOf(1))
  for (const [partitionCount, truncates] of [
    [1, false],
    [3, false],
    [3, true],
  ] as const)
    test(`a load that crashes while it stores rows ends with the right rows and indexes (${partitionCount} partitions${truncates ? " and a TRUNCATE" : ""}, seed ${seed})`, async (context) => {
      shorten(context, 20_000);
      const { random } = createSimulation({ seed }).world("records");
      const records = randomRecords(random, 3000, partitionCount);
      if (truncates) records[2000] = [null, 0, 1500, null, []];
      const table = new Table(partitionCount, [byNumber, byTrigrams]);
      // The topic can lose records before the second attempt.
      const lost = randomRecords(random, 1000, partitionCount);
      await table.read([...lost, ...records], () => table.rows.size > 0);
      assert(table.circuit.isLoading && table.rows.size > 0);
      table.open(false, [byTrigrams, byNumber]);
      await table.commit(false);
      assert.deepEqual([table.rows.size, table.rows.indexes.builtRows], [0, []]);
      await table.read(records);
      if (!truncates) assert.deepEqual(table.rows.indexes.readyAt(1), [byNumber.id], "it waits for no search index");
      while (table.rows.indexes.hasWork) await table.commit(true);
      assert.deepEqual(table.rows.indexes.readyAt(1), [byNumber.id, byTrigrams.id]);
      assert.deepEqual(table.content, await referenceOf(records, partitionCount));
      assert(table.files.length > 2 && table.files.slice(1).every(({ isClosed }) => isClosed));
    });

for (const seed of seedsOf(2))
  for (const partitionCount of [1, 3])
    test(`a load and its indexes end although each process lives for only a few transactions (${partitionCount} partitions, seed ${seed})`, async (context) => {
      shorten(context, 4000);
      context.mock.property(bulkLoad, "roundSlicesMin", 2);
      const { random } = createSimulation({ seed }).world("records");
      // For a key in several partitions, an omitted value depends on the order in which they are read.
      const records = randomRecords(random, 3300, partitionCount).filter(
        ([, , , , unchanged]) => partitionCount === 1 || unchanged.length === 0,
      );
      if (seed % 2 === 0) records[2700] = [null, 0, 1500, null, []];
      const both = [byNumber, byTrigrams];
      const table = new Table(partitionCount, both);
      let [position, restarts] = [0, 0];
      for (; position < records.length || table.rows.indexes.hasWork; restarts++) {
        assert(restarts < 100, `${position} records and ${table.rows.indexes.builtRows} after ${restarts} restarts`);
        let commitsLeft = 5 + random.integer(12);
        table.open(position > 0, both);
        if (position < 2000) assert(table.circuit.load !== undefined, "it continues in bulk");
        position = await table.read(records, () => commitsLeft-- <= 0, position);
        while (commitsLeft-- > 0) await table.commit(true);
      }
      assert(restarts > 5, `${restarts} restarts`);
      assert.deepEqual(table.content, await referenceOf(records, partitionCount));
    });

for (const seed of seedsOf(2))
  test(`indexes that are built during changes, restarts and a removal end with the entries of the rows (seed ${seed})`, async (context) => {
    shorten(context, 10_000);
    context.mock.property(bulkLoad, "roundSlicesMin", seed % 2 === 0 ? 2 : 64);
    const { random } = createSimulation({ seed }).world("records");
    const records = randomRecords(random, 3000, 1);
    const table = new Table(1, []);
    const both = [byNumber, byTrigrams];
    await table.read(records);
    table.rows.indexes.want(both, source);
    let commits = 0;
    for (; table.rows.indexes.hasWork; commits++) {
      if (commits === 9) table.rows.indexes.want([], source);
      if (commits === 9) table.rows.indexes.want(both, source);
      if (commits === 18) table.open(true, both);
      const changes = randomRecords(random, 20, 1);
      records.push(...changes);
      await table.read(changes);
    }
    assert(commits > 18, `${commits} commits`);
    assert.deepEqual(table.content, await referenceOf(records, 1));
  });

test("an ordered index is built before a search index that has begun, which then has all its entries", async (context) => {
  shorten(context, 10_000);
  const records = randomRecords(createSimulation({ seed: 1 }).world("records").random, 3000, 1);
  const table = new Table(1, [byTrigrams]);
  const { indexes } = table.rows;
  await table.read(records);
  while ((indexes.builtRows[0]?.[1] ?? 0) < 0.6 * table.rows.size) await table.commit(true);
  indexes.want([byTrigrams, byNumber], source);
  while (indexes.readyAt(1).length === 0) await table.commit(true);
  assert.deepEqual(indexes.readyAt(1), [byNumber.id]);
  while (indexes.hasWork) await table.commit(true);
  assert.deepEqual(table.content, await referenceOf(records, 1));
});

test("a load with random keys and an index writes each byte once at ten times the size, in bounded transactions, and leaves one run in each shard", async (context) => {
  shorten(context, 200_000);
  const { random } = createSimulation({ seed: 1 }).world("records");
  for (const count of [2000, 20_000]) {
    const table = new Table(1, [byNumber]);
    const records = Array.from({ length: count }, (_, offset): TableRecord => {
      const id = `${random.integer(1e9)} ${offset}`;
      return [[id], 0, offset, [id, random.integer(1000), "n".repeat(100), offset, null], []];
    });
    await table.read(records);
    const runs = Array.from(Run.readAll(new LsmRows(openSection(table.storage, sections.firstOperator))));
    const storedBytes = runs.reduce((sum, { content }) => sum + content.bytes, 0);
    assert.equal(table.rows.size, count);
    assert(table.writtenBytes < 1.1 * storedBytes, `${table.writtenBytes} bytes written for ${storedBytes}`);
    assert(table.commitBytesMax < 3 * bulkLoad.sliceBytes, `${table.commitBytesMax} bytes in a transaction`);
    const extraRuns = runs.length - new Set(runs.map(({ content }) => content.bound)).size;
    assert.equal(extraRuns, 0);
  }
});

test("a load of many rounds writes ascending keys once, and random keys less than 1.7 times", async (context) => {
  shorten(context, 2_000_000);
  context.mock.property(bulkLoad, "roundSlicesMin", 1);
  const { random } = createSimulation({ seed: 1 }).world("records");
  for (const [order, factorMax] of [
    ["ascending", 1.1],
    ["random", 1.7],
  ] as const) {
    const table = new Table(1, []);
    const records = Array.from({ length: 30_000 }, (_, offset): TableRecord => {
      const id = `${order === "random" ? random.integer(1e9) : ""} ${1e6 + offset}`;
      return [[id], 0, offset, [id, 0, "n".repeat(1000), offset, null], []];
    });
    await table.read(records);
    const runs = Array.from(Run.readAll(new LsmRows(openSection(table.storage, sections.firstOperator))));
    const storedBytes = runs.reduce((sum, { content }) => sum + content.bytes, 0);
    const shardCount = new Set(runs.map(({ content }) => content.bound)).size;
    assert.equal(table.rows.size, records.length);
    assert(table.files.length >= 3, `${table.files.length} rounds`);
    assert(table.writtenBytes < factorMax * storedBytes, `${table.writtenBytes} bytes written for ${storedBytes}`);
    assert(table.commitBytesMax < 5 * bulkLoad.sliceBytes, `${table.commitBytesMax} bytes in a transaction`);
    assert(runs.length < 3 * shardCount, `${runs.length} runs in ${shardCount} shards`);
  }
});

for (const [disk, sizeMax, isReported] of [
  ["has little space", 250_000, true],
  ["fills up without warning", 50_000, false],
  ["takes no file", 0, false],
] as const)
  test(`a load and its indexes end in shorter rounds if the disk ${disk}`, async (context) => {
    shorten(context, 20_000);
    const records = randomRecords(createSimulation({ seed: 1 }).world("records").random, 3000, 3);
    const table = new Table(3, [byNumber, byTrigrams]);
    const unreported = isReported ? {} : { usableBytes: () => Promise.reject(new Error("not supported")) };
    table.createFile = () => Object.assign(new MemoryFile(), { sizeMax }, unreported);
    await table.read(records);
    while (table.rows.indexes.hasWork) await table.commit(true);
    assert.deepEqual(table.content, await referenceOf(records, 3));
    assert(table.files.length > 3 && table.files.every(({ isClosed }) => isClosed));
    const largest = Math.max(...table.files.map(({ size }) => size));
    assert(!isReported || largest < sizeMax / 3, `a file of ${largest} bytes`);
  });

test("a load of many updates of few keys needs no more temporary disk at ten times the records", async (context) => {
  shorten(context, 20_000);
  const records = Array.from({ length: 50_000 }, (_, offset): TableRecord => {
    const id = `key ${offset % 50}`;
    return [[id], 0, offset, [id, offset % 7, null, offset, null], []];
  });
  const sizes: number[] = [];
  for (const count of [5000, 50_000]) {
    const table = new Table(1, [byNumber, byTrigrams]);
    await table.read(records.slice(0, count));
    assert.deepEqual(table.content, await referenceOf(records.slice(count - 50, count), 1));
    sizes.push(Math.max(...table.files.map(({ size }) => size)));
  }
  assert((sizes[1] as number) < 2 * (sizes[0] as number), `${sizes} bytes`);
});
