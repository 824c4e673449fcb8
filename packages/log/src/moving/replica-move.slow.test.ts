/** Moving replicas between log directories during writes, reads, truncations and crashes. */
import assert from "node:assert";
import { test } from "node:test";
import { type BufferPool, type FileSystemError, sleep, type World } from "@samsa/env";
import { createBufferPool, createSimulation, type Simulation } from "@samsa/env/simulated";
import { errorCode } from "@samsa/protocol";
import { readRecords, recordBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { defaultCleanerConfig } from "../compaction/log-cleaner.ts";
import type { LogConfig } from "../log-config.ts";
import type { PartitionLog } from "../partition-log.ts";
import type { AppendResult, ReadResult } from "../partition-log-api.ts";
import type { LogDirectory } from "../store/log-directory.ts";
import { LogStore, type LogStoreOptions } from "../store/log-store.ts";
import {
  buildTestBatch,
  createCollectingLogger,
  type LoggedMessage,
  smallTestLogConfig,
  type TestBatchOptions,
} from "../test-log.ts";

const clusterId = "vQ2leTyNSiq5v2Bf6-Ir4Q";
const topicId = "kiRzcid2TNO3JShn3dDf-A";
const eventsMax = 400_000;

/** A node's store with two log directories, and a controller that accepts everything. */
class MovingStore {
  readonly simulation: Simulation;
  readonly lines: LoggedMessage[] = [];
  readonly failed: string[] = [];
  /** The directories reported to the controller. */
  readonly assigned: string[] = [];
  agrees = true;
  respondsAfterMs = 0;
  onRequest: (() => void) | undefined;
  pool: BufferPool = newPool();
  world: World;
  #store: LogStore | undefined;

  constructor(seed = 1) {
    this.simulation = createSimulation({ seed, logger: () => createCollectingLogger(this.lines) });
    this.world = this.simulation.world("disk");
  }

  get store(): LogStore {
    assert(this.#store !== undefined);
    return this.#store;
  }

  get log(): PartitionLog {
    const log = this.store.get("a", 0);
    assert(log !== undefined);
    return log;
  }

  directory(path: string): LogDirectory {
    const directory = this.store.directories.find((each) => each.path === path);
    assert(directory !== undefined);
    return directory;
  }

  settle<T>(promise: Promise<T>): Promise<T> {
    return this.simulation.settle(promise, { eventsMax });
  }

  async open(options: Partial<LogStoreOptions> = {}): Promise<void> {
    await this.settle(this.world.files.makeDirectory("/one"));
    await this.settle(this.world.files.makeDirectory("/two"));
    await this.settle(this.world.files.syncDirectory("/"));
    const fixed = {
      directories: ["/one", "/two"],
      clusterId,
      nodeId: 1,
      configFor: () => smallTestLogConfig,
      pool: this.pool,
      directoryFailed: (directory: LogDirectory, error: FileSystemError) => {
        this.failed.push(`${directory.path}: ${error.code}`);
      },
    };
    this.#store = await this.settle(LogStore.open(this.world, { ...fixed, ...options }));
  }

  async create(config: LogConfig = smallTestLogConfig): Promise<PartitionLog> {
    const directoryId = this.directory("/one").id;
    return this.settle(this.store.create({ topic: "a", topicId, partition: 0, config, directoryId }));
  }

  readonly assign = async (directoryId: string): Promise<boolean> => {
    const directory = this.store.directories.find(({ id }) => id === directoryId);
    this.onRequest?.();
    const { agrees, respondsAfterMs } = this;
    if (agrees) this.assigned.push(directory?.path ?? "?");
    if (respondsAfterMs > 0) await new Promise<void>((resolve) => this.#later(respondsAfterMs, resolve));
    return agrees;
  };

  #later(delayMs: number, callback: () => void): void {
    if (delayMs < Number.POSITIVE_INFINITY) this.world.clock.setTimer(delayMs, callback);
  }

  move(to: string): Promise<boolean> {
    return this.settle(this.store.move("a", 0, this.directory(to), this.assign));
  }

  async until(condition: () => boolean): Promise<void> {
    for (let round = 0; round < 10_000 && !condition(); round++) {
      await this.settle(sleep(this.world.clock, 1));
    }
    assert(condition(), "it came to pass");
  }

  /** Waits until the log is in this directory and no work is left. */
  async arrived(at: string): Promise<void> {
    await this.until(() => this.store.directoryOf("a", 0)?.path === at);
    assert.strictEqual(this.log.directory, `${at}/a-0`);
  }

  start(value: string, batch: Partial<TestBatchOptions> = {}): Promise<AppendResult> {
    const records = buildTestBatch({ values: [value], ...batch });
    return new Promise((resolve) => {
      this.log.append(
        { records, owner: undefined, leaderEpoch: Math.max(0, this.log.latestEpoch), origin: "client" },
        resolve,
      );
    });
  }

  async append(value: string, batch: Partial<TestBatchOptions> = {}): Promise<number> {
    const { error, baseOffset } = await this.settle(this.start(value, batch));
    assert.strictEqual(error, 0);
    this.log.updateHighWatermark(this.log.logEndOffset);
    return baseOffset;
  }

  async values(): Promise<string[]> {
    const { log } = this;
    const values: string[] = [];
    for (let next = log.logStartOffset; next < log.logEndOffset;) {
      const result = await this.settle(
        new Promise<ReadResult>((resolve) =>
          log.read({ offset: next, bytesMax: 1 << 20, minOneBatch: true, upTo: log.logEndOffset }, resolve),
        ),
      );
      assert.strictEqual(result.error, 0);
      if (result.sizeInBytes === 0) break;
      for (const part of result.parts) {
        for (let at = 0; at < part.length; at += recordBatch.sizeInBytes(part, at)) {
          for (const { offset, value } of readRecords(part, at, { decompressedBytesMax: 1 << 20 })) {
            if (offset >= next) values.push(`${offset}:${value?.toString().replace(/\.+$/, "")}`);
          }
          next = recordBatch.lastOffset(part, at) + 1;
        }
      }
      result.release();
    }
    return values;
  }

  list(path: string): Promise<string[]> {
    return this.settle(this.world.files.list(path));
  }

  /** Returns the partition directories in all log directories, without the unique part of their names. */
  async directories(): Promise<string[]> {
    const directories: string[] = [];
    for (const path of ["/one", "/two"]) {
      const names = (await this.list(path)).filter((name) => name.startsWith("a-0"));
      directories.push(...names.map((name) => `${path}/${name.replace(/\.[0-9a-f]{32}/, "")}`));
    }
    return directories.sort();
  }

  async restart(): Promise<void> {
    await this.settle(this.store.close());
    assert.strictEqual(this.pool.outstanding, 0);
    await this.open();
  }

  async end(options: "kill" | "crash"): Promise<void> {
    this.simulation[options]("disk");
    this.world = this.simulation.restart("disk");
    this.pool = newPool();
    await this.open();
  }
}

function newPool(): BufferPool {
  return createBufferPool({ bytesMax: 1 << 26, poison: true });
}

const big = (text: string): string => text.padEnd(900, ".");

async function filled(count: number, config?: LogConfig): Promise<MovingStore> {
  const t = new MovingStore();
  await t.open();
  await t.create(config);
  for (let index = 0; index < count; index++) await t.append(big(`v${index}`));
  return t;
}

const valuesUpTo = (count: number, from = 0): string[] =>
  Array.from({ length: count - from }, (_, index) => `${from + index}:v${from + index}`);

test("a replica moves between log directories during reads and writes, and the old files are deleted after a delay", async () => {
  const t = await filled(20);
  const { log } = t;
  log.assignEpoch(3, 20);
  assert.strictEqual(await t.move("/two"), true);
  assert.deepStrictEqual(await t.directories(), ["/one/a-0", "/two/a-0-future"]);
  const appends: Promise<AppendResult>[] = [];
  for (let index = 20; index < 40; index++) {
    appends.push(t.start(big(`v${index}`)));
    if (index % 5 === 0) await t.settle(Promise.all(appends));
  }
  assert((await t.settle(Promise.all(appends))).every(({ error }) => error === 0));
  await t.arrived("/two");
  assert.strictEqual(t.log, log, "the same log goes on");
  assert.deepStrictEqual(t.assigned, ["/two"]);
  log.updateHighWatermark(40);
  assert.deepStrictEqual(await t.values(), valuesUpTo(40));
  assert.strictEqual(await t.append(big("v40")), 40);
  await t.settle(sleep(t.world.clock, 2000));
  assert.deepStrictEqual(await t.directories(), ["/two/a-0"]);
  assert.deepStrictEqual(t.failed, []);
  await t.restart();
  assert.deepStrictEqual(await t.values(), valuesUpTo(41));
  assert.deepStrictEqual(t.log.endOffsetForEpoch(3), { epoch: 3, endOffset: 41 });
  assert.strictEqual(t.store.directoryOf("a", 0)?.path, "/two");
  await t.settle(t.store.close());
});

test("reads, flushes and epoch changes succeed while a replica switches to its new log directory", async () => {
  const t = new MovingStore();
  await t.open({ limits: { tailCacheBytesMax: 0, openFilesMax: 2 } });
  await t.create();
  for (let index = 0; index < 20; index++) await t.append(big(`v${index}`));
  const { log } = t;
  const problems: unknown[] = [];
  const appends: Promise<AppendResult>[] = [];
  const send = (round: number): void => {
    if (round % 20 === 0) appends.push(t.start(big(`v${20 + appends.length}`)));
    log.flush((error) => problems.push(...(error === undefined ? [] : [error])));
    if (round % 3 === 0) log.assignEpoch(round, log.logEndOffset);
    log.read({ offset: round % 20, bytesMax: 2000, minOneBatch: true, upTo: 20 }, ({ error, sizeInBytes, release }) => {
      if (error !== 0 || sizeInBytes === 0) problems.push(error);
      release();
    });
  };
  let round = 1;
  for (const to of ["/two", "/one", "/two", "/one"]) {
    await t.move(to);
    while (t.store.directoryOf("a", 0)?.path !== to) {
      send(round++);
      await t.simulation.run({ eventsMax: 1 + (round % 3), forMs: 1000 });
    }
  }
  for (const { error } of await t.settle(Promise.all(appends))) if (error !== 0) problems.push(error);
  assert.deepStrictEqual([problems, t.failed, t.store.futures], [[], [], []]);
  assert.deepStrictEqual(await t.values(), valuesUpTo(20 + appends.length));
  await t.settle(t.store.close());
});

test("a replica that moves back to its first log directory reuses none of its old files", async () => {
  const t = await filled(10);
  await t.settle(t.log.incrementLogStartOffset(3));
  for (const to of ["/two", "/one", "/two", "/one"]) {
    await t.move(to);
    await t.arrived(to);
    await t.append(big(`v${t.log.logEndOffset}`));
  }
  assert.deepStrictEqual(await t.values(), valuesUpTo(14, 3));
  await t.end("kill");
  assert.deepStrictEqual(await t.values(), valuesUpTo(14, 3));
  assert.strictEqual(t.store.directoryOf("a", 0)?.path, "/one");
  await t.settle(t.store.close());
});

test("a replica move keeps producer state and open transactions, also from below the log start offset", async () => {
  const t = await filled(3);
  const nowMs = t.world.clock.nowMs();
  const producer = { producerId: 7, producerEpoch: 0, timestamp: nowMs };
  const inTransaction = { producerId: 9, producerEpoch: 0, isTransactional: true, timestamp: nowMs };
  await t.append("p0", { ...producer, baseSequence: 0 });
  await t.append("t0", { ...inTransaction, baseSequence: 0 });
  // Retention has removed the producer's batch, so only the producer state contains it.
  await t.settle(t.log.incrementLogStartOffset(4));
  const before = [t.log.activeProducers, t.log.lastStableOffset];
  await t.move("/two");
  await t.arrived("/two");
  assert.deepStrictEqual([t.log.activeProducers, t.log.lastStableOffset], before);
  assert.strictEqual(await t.append("p0", { ...producer, baseSequence: 0 }), 3, "a duplicate is known");
  await t.restart();
  assert.deepStrictEqual(t.log.activeProducers, before[0]);
  assert.strictEqual(await t.append("p0", { ...producer, baseSequence: 0 }), 3);
  assert.strictEqual(t.log.lastStableOffset, 4);
  assert.deepStrictEqual(await t.values(), ["4:t0"]);
  await t.settle(t.store.close());
});

test("a move to the current log directory cancels a replica move, and a move to a third directory redirects the move", async () => {
  const t = await filled(10);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 10);
  assert.strictEqual(await t.move("/two"), true);
  assert.strictEqual(t.store.futures.length, 1, "asked for again it goes on");
  await t.move("/one");
  assert.deepStrictEqual(t.store.futures, []);
  assert.deepStrictEqual(await t.directories(), ["/one/a-0", "/two/a-0-delete"]);
  assert.deepStrictEqual(await t.values(), valuesUpTo(10));
  t.agrees = true;
  await t.move("/two");
  await t.arrived("/two");
  assert.deepStrictEqual(t.assigned, ["/two"]);
  await t.settle(t.store.close());
});

test("a partition that does not exist yet is created in the requested log directory", async () => {
  const t = new MovingStore();
  await t.open();
  assert.strictEqual(await t.move("/two"), false);
  const log = await t.create();
  assert.strictEqual(log.directory, "/two/a-0");
  await t.settle(t.store.close());
});

test("truncation, deletion and retention during a replica move also apply to the future log", async () => {
  const t = await filled(30);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 30);
  await t.settle(t.log.truncateTo(17));
  for (let index = 17; index < 25; index++) await t.append(big(`w${index}`));
  await t.settle(t.log.incrementLogStartOffset(6));
  t.log.updateConfig({ ...smallTestLogConfig, retentionBytes: 8000, retentionMs: Number.POSITIVE_INFINITY });
  await t.settle(Promise.resolve(t.log.enforceRetention(t.world.clock.nowMs())));
  const start = t.log.logStartOffset;
  assert(start > 6);
  t.agrees = true;
  await t.arrived("/two");
  assert.strictEqual(t.log.logStartOffset, start);
  const expected = [...valuesUpTo(17, start), ...[17, 18, 19, 20, 21, 22, 23, 24].map((n) => `${n}:w${n}`)];
  assert.deepStrictEqual(await t.values(), expected.slice(-(25 - start)));
  await t.settle(t.log.truncateFullyAndStartAt(100));
  await t.move("/one");
  await t.arrived("/one");
  assert.deepStrictEqual([t.log.logStartOffset, t.log.logEndOffset], [100, 100]);
  assert.strictEqual(await t.append("x"), 100);
  await t.settle(t.store.close());
});

test("a log that is fully truncated during its move is copied again", async () => {
  const t = await filled(10);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 10);
  await t.settle(t.log.truncateFullyAndStartAt(4));
  await t.append("v4");
  t.agrees = true;
  await t.arrived("/two");
  assert.deepStrictEqual(await t.values(), ["4:v4"]);
  await t.settle(t.store.close());
});

test("a move between log directories keeps the log end offset if the log ends with an offset gap", async () => {
  const t = await filled(5);
  await t.settle(t.log.advanceEndTo(9));
  await t.move("/two");
  await t.arrived("/two");
  assert.strictEqual(await t.append("v9"), 9);
  assert.deepStrictEqual(await t.values(), [...valuesUpTo(5), "9:v9"]);
  await t.settle(t.store.close());
});

test("compaction pauses during a replica move and resumes in the new log directory", async () => {
  const config = { ...smallTestLogConfig, cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0 };
  const t = new MovingStore();
  await t.open({ limits: { cleaner: { ...defaultCleanerConfig, backoffMs: 10 } } });
  await t.create(config);
  t.agrees = false;
  await t.move("/two");
  for (let index = 0; index < 20; index++) await t.append(big(`v${index}`), { keys: [`k${index % 2}`] });
  await t.until(() => t.store.futures[0]?.logEndOffset === 20);
  assert.deepStrictEqual([t.log.cleanableRange(t.world.clock.nowMs()), (await t.values()).length], [undefined, 20]);
  t.agrees = true;
  await t.arrived("/two");
  await t.until(() => t.log.cleanedUpTo !== undefined);
  assert((await t.values()).length < 20);
  await t.settle(t.store.close());
  const checkpoint = await t.settle(t.world.files.readWhole("/two/cleaner-offset-checkpoint"));
  assert.match(checkpoint.toString(), /^a 0 \d+$/m);
});

test("a log is not compacted while its interrupted move waits to resume", async () => {
  const config = { ...smallTestLogConfig, cleanupCompact: true, cleanupDelete: false, minCleanableDirtyRatio: 0 };
  const options = { limits: { cleaner: { ...defaultCleanerConfig, backoffMs: 10 } }, configFor: () => config };
  const t = new MovingStore();
  await t.open(options);
  await t.create(config);
  t.agrees = false;
  await t.move("/two");
  for (let index = 0; index < 20; index++) await t.append(big(`v${index}`), { keys: [`k${index % 2}`] });
  await t.until(() => t.store.futures[0]?.logEndOffset === 20);
  await t.settle(t.store.close());
  await t.open(options);
  t.log.updateConfig(config);
  t.log.updateHighWatermark(20);
  await t.settle(sleep(t.world.clock, 1000));
  assert.deepStrictEqual([t.log.cleanedUpTo, (await t.values()).length], [undefined, 20]);
  t.agrees = true;
  await t.settle(t.store.resumeMove("a", 0, t.assign));
  await t.arrived("/two");
  await t.until(() => t.log.cleanedUpTo !== undefined);
  await t.settle(t.store.close());
});

test("deleting a topic also deletes its future log", async () => {
  const t = await filled(5);
  t.agrees = false;
  await t.move("/two");
  await t.settle(t.store.delete([{ topic: "a", partition: 0 }], () => assert.fail()));
  assert.deepStrictEqual([t.store.futures, await t.directories()], [[], ["/one/a-0-delete", "/two/a-0-delete"]]);
  await t.settle(t.store.close());
});

test("a failure of the destination directory ends the replica move and leaves the partition online", async () => {
  const t = await filled(5);
  t.agrees = false;
  await t.move("/two");
  t.onRequest = () => {
    t.agrees = true;
    t.simulation.files("disk").fail({ operations: ["write", "rename", "sync", "syncDirectory"], under: "/two" });
  };
  await t.until(() => t.store.futures.length === 0);
  assert.deepStrictEqual(t.failed, ["/two: EIO"]);
  assert.deepStrictEqual([t.assigned[0], t.assigned.at(-1)], ["/two", "/one"], "the controller is told");
  assert.strictEqual(await t.append("v5"), 5);
  assert.deepStrictEqual(await t.values(), valuesUpTo(6));
  await t.settle(t.store.close());
});

test("a failure of the destination directory during a replica move's swap restores the source log", async () => {
  const t = await filled(5);
  t.agrees = false;
  await t.move("/two");
  t.simulation.files("disk").fail({ operations: ["rename"], under: "/two/a-0." });
  t.agrees = true;
  await t.until(() => t.store.futures.length === 0);
  assert.deepStrictEqual(t.failed, ["/two: EIO"]);
  assert.strictEqual(t.log.directory, "/one/a-0");
  assert.strictEqual(await t.append("v5"), 5);
  assert.deepStrictEqual(await t.values(), valuesUpTo(6));
  await t.settle(t.store.close());
});

test("a failure of a replica move's source directory fails the partition, but not the destination directory", async () => {
  const t = await filled(5);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 5);
  t.simulation.files("disk").fail({ operations: ["write", "read", "sync"], under: "/one" });
  assert.strictEqual((await t.settle(t.start("lost"))).error, errorCode.KAFKA_STORAGE_ERROR);
  await t.until(() => t.lines.some(({ message }) => message.startsWith("replica cannot be moved")));
  assert.deepStrictEqual(t.failed, ["/one: EIO"]);
  assert.strictEqual(t.store.futures[0]?.logEndOffset, 5);
  await t.settle(t.store.close());
});

test("an incomplete future log does not become the replica if the source directory fails late in the move", async () => {
  const t = await filled(10);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 10);
  const files = t.simulation.files("disk");
  let full: { readonly hits: number; remove(): void } | undefined;
  t.onRequest = () => {
    t.agrees = true;
    t.onRequest = undefined;
    full = files.fail({ operations: ["write"], code: "ENOSPC", under: "/two/a-0." });
    void t.start("v10");
  };
  await t.until(() => (full?.hits ?? 0) > 2);
  assert.deepStrictEqual([t.assigned, t.log.logEndOffset], [["/two"], 11]);
  await t.settle(new Promise((resolve) => t.log.flush(resolve)));
  t.agrees = false;
  const failing = files.fail({ operations: ["write", "read", "sync"], under: "/one" });
  assert.strictEqual((await t.settle(t.start("lost"))).error, errorCode.KAFKA_STORAGE_ERROR);
  await t.until(() => t.lines.some(({ message }) => message.startsWith("replica cannot be moved")));
  await t.settle(sleep(t.world.clock, 5000));
  t.agrees = true;
  await t.until(() => t.assigned.length > 1);
  assert.deepStrictEqual(t.assigned, ["/two", "/one"], "told until it is taken");
  await t.settle(t.store.close());
  failing.remove();
  full?.remove();
  const gone = files.fail({ operations: ["list", "status", "open"], under: "/one/a-0" });
  await t.open();
  const directoryId = t.directory("/one").id;
  assert.strictEqual(t.directory("/one").state, "offline");
  assert.strictEqual(await t.settle(t.store.promoteFuture("a", 0, { topicId, directoryId })), undefined);
  await t.settle(t.store.close());
  gone.remove();
  await t.open();
  assert.deepStrictEqual(await t.values(), [...valuesUpTo(11)]);
  await t.settle(t.store.close());
});

test("a shutdown during a replica move does not wait for an unresponsive controller", async () => {
  const t = await filled(3);
  t.agrees = false;
  await t.move("/two");
  t.simulation.files("disk").fail({ operations: ["rename"], under: "/two/a-0." });
  t.agrees = true;
  t.onRequest = () => {
    if (t.assigned.length > 0) t.respondsAfterMs = Number.POSITIVE_INFINITY;
  };
  await t.until(() => t.assigned.length > 1);
  assert.deepStrictEqual(t.assigned, ["/two", "/one"]);
  await t.settle(t.store.close());
});

/** Runs `work` once, right before the directories are switched, while appends continue. */
function beforeExchange(t: MovingStore, work: () => Promise<void>): void {
  const { log } = t;
  const moveTo = log.moveTo.bind(log);
  log.moveTo = async (...args) => {
    log.moveTo = moveTo;
    await work();
    await moveTo(...args);
  };
}

test("a full disk at a new segment of the future log delays the replica move without a failure", async () => {
  const t = await filled(10);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 10);
  const full = t.simulation.files("disk").fail({ operations: ["open"], code: "ENOSPC", under: "/two/a-0." });
  await t.settle(t.log.advanceEndTo(15));
  t.agrees = true;
  await t.until(() => full.hits > 2);
  full.remove();
  await t.arrived("/two");
  assert.deepStrictEqual([await t.append("v15"), t.failed], [15, []]);
  assert.deepStrictEqual(await t.values(), [...valuesUpTo(10), "15:v15"]);
  await t.settle(t.store.close());
});

test("a full disk when the future log is completed delays the replica move without a failure", async () => {
  const t = await filled(10);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 10);
  const under = `${t.store.futures[0]?.directory}/leader-epoch-checkpoint`;
  let hits = (): number => 0;
  beforeExchange(t, async () => {
    const full = t.simulation.files("disk").fail({ operations: ["open"], code: "ENOSPC", under, times: 5 });
    hits = () => full.hits;
    const records = buildTestBatch({ values: ["v10"] });
    await new Promise((resolve) =>
      t.log.append({ records, owner: undefined, leaderEpoch: 5, origin: "client" }, resolve),
    );
  });
  t.agrees = true;
  await t.arrived("/two");
  t.log.updateHighWatermark(11);
  assert.deepStrictEqual([hits(), t.failed, await t.values()], [5, [], valuesUpTo(11)]);
  await t.settle(t.store.close());
});

for (const operation of ["rename", "open", "truncate"] as const) {
  test(`a future log that cannot be truncated on a full disk (${operation}) is recreated`, async () => {
    const t = await filled(30);
    t.agrees = false;
    await t.move("/two");
    await t.until(() => t.store.futures[0]?.logEndOffset === 30);
    const full = t.simulation.files("disk").fail({ operations: [operation], code: "ENOSPC", under: "/two/a-0." });
    await t.settle(operation === "open" ? t.log.truncateFullyAndStartAt(3) : t.log.truncateTo(3));
    t.log.assignEpoch(7, 3);
    for (let index = 3; index < 9; index++) await t.append(big(`w${index}`));
    await t.until(() => full.hits > 2);
    full.remove();
    t.agrees = true;
    await t.arrived("/two");
    assert.deepStrictEqual(t.failed, []);
    const kept = operation === "open" ? [] : valuesUpTo(3);
    const expected = [...kept, ...[3, 4, 5, 6, 7, 8].map((index) => `${index}:w${index}`)];
    assert.deepStrictEqual(await t.values(), expected);
    await t.end("kill");
    assert.deepStrictEqual(await t.values(), expected);
    await t.settle(t.store.close());
  });
}

test("a shutdown marks a future log for deletion if its truncation failed on a full disk", async () => {
  const t = await filled(30);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 30);
  const full = t.simulation.files("disk").fail({ operations: ["truncate"], code: "ENOSPC", under: "/two/a-0." });
  await t.settle(t.log.truncateTo(3));
  await t.until(() => full.hits > 0);
  await t.settle(t.store.close());
  assert.deepStrictEqual([await t.directories(), t.failed], [["/one/a-0", "/two/a-0-delete"], []]);
});

test("creating the future log's directory is retried on a full disk", async () => {
  const t = await filled(5);
  t.agrees = false;
  await t.move("/two");
  beforeExchange(t, async () => {
    t.simulation.files("disk").fail({ operations: ["rename"], code: "ENOSPC", under: "/two/a-0.", times: 2 });
  });
  t.agrees = true;
  await t.arrived("/two");
  assert.deepStrictEqual([t.failed, await t.values()], [[], valuesUpTo(5)]);
  await t.settle(t.store.close());
});

test("the source log directory stays online if a replica move's destination fails while appends are waiting", async () => {
  const t = await filled(30);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 30);
  beforeExchange(t, async () => {
    void t.log.incrementLogStartOffset(20);
    t.simulation.files("disk").fail({ operations: ["rename"], under: "/two/a-0." });
  });
  t.agrees = true;
  await t.until(() => t.store.futures.length === 0);
  assert.deepStrictEqual([t.failed, await t.append("v30")], [["/two: EIO"], 30]);
  await t.settle(t.store.close());
});

for (const what of ["read", "search", "scrub"] as const) {
  test(`a ${what} that fails on the source disk after a replica move fails only the source directory`, async () => {
    const t = await filled(30);
    t.agrees = false;
    await t.move("/two");
    await t.until(() => t.store.futures[0]?.logEndOffset === 30);
    const { conditions } = t.simulation.files("disk");
    const results: number[] = [];
    const send: Record<typeof what, () => void> = {
      read: () => {
        t.log.readForCopy({ offset: 0, bytesMax: 1 << 20, minOneBatch: true, upTo: 30 }, ({ error, release }) => {
          results.push(error);
          release();
        });
      },
      search: () => t.log.offsetForTimestamp(1, ({ error }) => results.push(error)),
      scrub: () => {
        const tools = { wait: async () => {}, isStopped: () => false, read: () => {}, found: () => results.push(-1) };
        void t.log.scrub(tools).then(() => results.push(0));
      },
    };
    beforeExchange(t, async () => {
      conditions.slowMs = { min: 3000, max: 3000 };
      // The first call of a read finds the batch.
      let quickCalls = what === "read" ? 1 : 0;
      const get = (): number => (quickCalls-- > 0 ? 0 : 1);
      Object.defineProperty(conditions, "slowProbability", { configurable: true, get });
      send[what]();
      await sleep(t.world.clock, 1);
      Object.defineProperty(conditions, "slowProbability", { value: 0 });
      t.simulation.files("disk").fail({ operations: ["read"], under: "/one" });
    });
    t.agrees = true;
    await t.arrived("/two");
    assert.deepStrictEqual(results, []);
    await t.until(() => results.length > 0);
    assert.deepStrictEqual([results, t.log.failure, await t.append("v30")], [[0], undefined, 30]);
    assert.deepStrictEqual(
      t.failed.filter((line) => line.startsWith("/two")),
      [],
    );
    await t.settle(t.store.close());
  });
}

test("a replica stays in its new log directory if closing its old files fails after the move", async () => {
  const t = await filled(5);
  t.agrees = false;
  await t.move("/two");
  const { log } = t;
  const moveTo = log.moveTo.bind(log);
  log.moveTo = async (...args) => {
    await moveTo(...args);
    throw new Error("not closed");
  };
  t.agrees = true;
  await t.arrived("/two");
  await t.settle(sleep(t.world.clock, 2000));
  assert.deepStrictEqual([await t.directories(), t.assigned, t.failed], [["/two/a-0"], ["/two"], []]);
  await t.settle(t.store.close());
});

test("replica moves keep to their throttle rate and follow its changes", async () => {
  const t = await filled(10);
  t.store.updateMoves(10);
  await t.move("/two");
  const copied = (): number => t.store.futures[0]?.logEndOffset ?? -1;
  await t.until(() => copied() > 0);
  const first = copied();
  await t.settle(sleep(t.world.clock, 60_000));
  assert.deepStrictEqual([first < 10, copied()], [true, first]);
  t.store.updateMoves(1_000_000);
  await t.arrived("/two");
  assert.deepStrictEqual(await t.values(), valuesUpTo(10));
  await t.settle(t.store.close());
});

test("a full disk delays a replica move", async () => {
  const t = await filled(5);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 5);
  const full = t.simulation.files("disk").fail({ operations: ["write"], code: "ENOSPC", under: "/two/a-0." });
  await t.append("v5");
  t.agrees = true;
  await t.until(() => full.hits > 2);
  assert.strictEqual(await t.append(big("v6")), 6);
  full.remove();
  await t.arrived("/two");
  assert.deepStrictEqual([await t.values(), t.failed], [valuesUpTo(7), []]);
  await t.settle(t.store.close());
});

for (const options of ["stop", "kill", "crash"] as const) {
  test(`a replica move that a ${options} interrupted resumes after the next start`, async () => {
    const t = await filled(20);
    t.agrees = false;
    await t.move("/two");
    await t.until(() => t.store.futures[0]?.logEndOffset === 20);
    await t.settle(new Promise((resolve) => t.log.flush(resolve)));
    await (options === "stop" ? t.restart() : t.end(options));
    assert.strictEqual(t.store.futures.length, 1);
    assert.deepStrictEqual(await t.values(), valuesUpTo(20));
    // The log is truncated and gets new records in another epoch before the move continues.
    await t.settle(t.log.truncateTo(15));
    t.log.assignEpoch(9, 15);
    const rewritten = [15, 16, 17, 18, 19, 20, 21];
    for (const index of rewritten) await t.append(big(`w${index}`));
    t.agrees = true;
    await t.settle(t.store.resumeMove("a", 0, t.assign));
    await t.arrived("/two");
    assert.deepStrictEqual(await t.values(), [...valuesUpTo(15), ...rewritten.map((index) => `${index}:w${index}`)]);
    await t.settle(t.store.close());
  });
}

/** Kills the node during a move of 20 records. The future log lacks the offsets 4 to 7, as after a power failure. */
async function withGapInFutureLog({ isSourceLost = false } = {}): Promise<MovingStore> {
  const t = await filled(20);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 20);
  t.world.files.openNow(`${t.store.futures[0]?.directory}/00000000000000000004.log`, "write").truncateNow(0);
  if (isSourceLost) await t.settle(t.world.files.removeTree("/one/a-0"));
  await t.end("kill");
  t.agrees = true;
  return t;
}

for (const start of ["first", "second"]) {
  test(`a replica move whose future log has a gap copies these records again after the ${start} start`, async () => {
    const t = await withGapInFutureLog();
    if (start === "second") await t.restart();
    await t.settle(t.store.resumeMove("a", 0, t.assign));
    await t.arrived("/two");
    assert.deepStrictEqual(await t.values(), valuesUpTo(20));
    await t.settle(t.store.close());
  });
}

test("a replica with a gap is not moved until the gap is repaired or accepted, so that a start finds it again", async () => {
  const t = await filled(20);
  const segment = t.world.files.openNow("/one/a-0/00000000000000000004.log", "write");
  segment.truncateNow(segment.sizeNow() / 2);
  await t.end("kill");
  await t.move("/two");
  await t.settle(sleep(t.world.clock, 5000));
  await t.restart();
  assert.strictEqual(t.log.gapOffset, 6);
  await t.settle(t.store.resumeMove("a", 0, t.assign));
  t.log.forgetGap();
  await t.arrived("/two");
  await t.settle(t.store.close());
});

test("a future log with a gap that replaces a lost log keeps its records and reports the gap", async () => {
  const t = await withGapInFutureLog({ isSourceLost: true });
  const directoryId = t.directory("/two").id;
  await t.settle(t.store.promoteFuture("a", 0, { topicId, directoryId }));
  assert.deepStrictEqual(await t.values(), [...valuesUpTo(4), ...valuesUpTo(20, 8)]);
  assert.strictEqual(t.log.gapOffset, 4);
  await t.settle(t.store.close());
});

test("startup promotes the future log if a shutdown interrupted a replica move's directory swap", async () => {
  const t = await filled(20);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 20);
  await t.settle(t.store.close());
  await t.settle(t.world.files.rename("/one/a-0", `/one/a-0.${"0".repeat(32)}-delete`));
  await t.open();
  assert.deepStrictEqual([t.store.get("a", 0), t.store.futures.length], [undefined, 1]);
  const [one, two] = [t.directory("/one").id, t.directory("/two").id];
  assert.strictEqual(await t.settle(t.store.promoteFuture("a", 0, { topicId, directoryId: one })), undefined);
  const log = await t.settle(t.store.promoteFuture("a", 0, { topicId, directoryId: two }));
  assert.strictEqual(log, t.log);
  assert.deepStrictEqual([await t.directories(), await t.values()], [["/two/a-0"], valuesUpTo(20)]);
  assert.strictEqual(await t.append("v20"), 20);
  await t.restart();
  assert.deepStrictEqual(await t.values(), valuesUpTo(21));
  await t.settle(t.store.close());
});

test("a kill during a replica move's directory swap followed by a power failure leaves one directory for the partition", async () => {
  const t = await filled(5);
  await t.settle(new Promise((resolve) => t.log.flush(resolve)));
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 5);
  await t.settle(new Promise((resolve) => t.store.futures[0]?.flush(resolve)));
  // A kill before the new name is synced leaves this state.
  await t.settle(t.world.files.rename("/one/a-0", `/one/a-0.${"0".repeat(32)}-delete`));
  await t.end("kill");
  const directoryId = t.directory("/two").id;
  await t.settle(t.store.promoteFuture("a", 0, { topicId, directoryId }));
  await t.end("crash");
  assert.deepStrictEqual([await t.directories(), await t.values()], [["/two/a-0"], valuesUpTo(5)]);
  await t.settle(t.store.close());
});

test("startup deletes obsolete future logs, and fails on two future logs without a current log", async () => {
  const t = await filled(3);
  t.agrees = false;
  await t.move("/two");
  await t.until(() => t.store.futures[0]?.logEndOffset === 3);
  await t.settle(t.store.close());
  const metadata = await t.settle(t.world.files.readWhole("/one/a-0/partition.metadata"));
  const copies = ["/one/a-0.1-future", "/two/a-0.+-future", "/two/a-0.z-future"];
  const addCopies = async () => {
    for (const copy of copies) {
      await t.settle(t.world.files.makeDirectory(copy));
      await t.settle(t.world.files.replace(`${copy}/partition.metadata`, metadata));
    }
  };
  await addCopies();
  await t.open();
  assert.deepStrictEqual([t.store.futures.length, await t.directories()], [1, ["/one/a-0", "/two/a-0-future"]]);
  await t.settle(t.store.close());
  await t.settle(t.world.files.rename("/one/a-0", "/one/other"));
  await addCopies();
  await assert.rejects(t.open(), /are copies of the same partition/);
});

test("startup sets aside a future log whose topic id differs from that of the current log", async () => {
  const t = await filled(3);
  t.agrees = false;
  await t.move("/two");
  await t.settle(t.store.close());
  const [copy] = (await t.list("/two")).filter((name) => name.startsWith("a-0."));
  const metadata = "version: 0\ntopic_id: AAAAAAAAAAAAAAAAAAAABw";
  await t.settle(t.world.files.replace(`/two/${copy}/partition.metadata`, metadata));
  await t.open();
  await t.settle(t.store.resumeMove("a", 0, t.assign));
  assert.deepStrictEqual([t.store.futures, await t.directories()], [[], ["/one/a-0", "/two/a-0-stray"]]);
  await t.settle(t.store.close());
});

type Step =
  | { readonly kind: "append"; readonly count: number }
  | { readonly kind: "move"; readonly to: "/one" | "/two" }
  | { readonly kind: "wait"; readonly events: number }
  | { readonly kind: "flush" }
  | { readonly kind: "deleteRecords" }
  | { readonly kind: "truncate"; readonly back: number }
  | { readonly kind: "respondLate"; readonly afterMs: number }
  | { readonly kind: "fault"; readonly under: "/one" | "/two"; readonly code: "EIO" | "ENOSPC"; readonly hits: number }
  | { readonly kind: "end"; readonly how: "kill" | "crash" | "stop"; readonly events: number };

const steps = fc.array(
  fc.oneof(
    {
      weight: 4,
      arbitrary: fc.record({ kind: fc.constant("append" as const), count: fc.integer({ min: 1, max: 6 }) }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        kind: fc.constant("move" as const),
        to: fc.constantFrom("/one" as const, "/two" as const),
      }),
    },
    {
      weight: 3,
      arbitrary: fc.record({ kind: fc.constant("wait" as const), events: fc.integer({ min: 1, max: 120 }) }),
    },
    { weight: 1, arbitrary: fc.constant({ kind: "flush" as const }) },
    { weight: 1, arbitrary: fc.constant({ kind: "deleteRecords" as const }) },
    {
      weight: 1,
      arbitrary: fc.record({ kind: fc.constant("truncate" as const), back: fc.integer({ min: 1, max: 12 }) }),
    },
    {
      weight: 1,
      arbitrary: fc.record({ kind: fc.constant("respondLate" as const), afterMs: fc.integer({ min: 0, max: 1500 }) }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant("fault" as const),
        under: fc.constantFrom("/one" as const, "/two" as const),
        code: fc.constantFrom("EIO" as const, "ENOSPC" as const),
        hits: fc.integer({ min: 1, max: 6 }),
      }),
    },
    {
      weight: 2,
      arbitrary: fc.record({
        kind: fc.constant("end" as const),
        how: fc.constantFrom("kill" as const, "crash" as const, "stop" as const),
        events: fc.integer({ min: 0, max: 150 }),
      }),
    },
  ),
  { minLength: 4, maxLength: 25, size: "max" },
);

/**
 * Checks that reads return all acknowledged records (after a crash, at least the flushed ones), nothing else, and in
 * order. A failed directory may refuse requests; the other one may not. A start without the failed directory must not
 * mistake an incomplete copy for the log.
 */
class MovingModel {
  readonly #t: MovingStore;
  /** The values that were acknowledged or may exist, by offset. */
  readonly #sent = new Map<number, string>();
  /** The offsets of unflushed records that a power failure has removed from within the log. */
  readonly #lost = new Set<number>();
  #acknowledgedEnd = 0;
  #flushedEnd = 0;
  #start = 0;
  #next = 0;
  /** A controller never reuses an epoch, whereas a truncation lowers the log's latest one. */
  #leaderEpoch = 0;
  #pending: Promise<unknown>[] = [];
  readonly #faults = new Set<{ remove(): void }>();
  /** The directories with injected errors. */
  readonly #failing = new Set<string>();

  constructor(t: MovingStore) {
    this.#t = t;
  }

  async take(step: Step): Promise<void> {
    const t = this.#t;
    switch (step.kind) {
      case "append":
        for (let each = 0; each < step.count; each++) this.#append();
        return;
      case "move":
        if (t.failed.length === 0) await this.#maybe(() => t.move(step.to));
        return;
      case "fault":
        this.#fault(step);
        return;
      case "respondLate":
        t.respondsAfterMs = step.afterMs;
        return;
      case "truncate":
        await this.#truncate(t.log.logEndOffset - step.back);
        return;
      case "wait":
        await t.simulation.run({ eventsMax: step.events, forMs: 1000 });
        return;
      case "flush": {
        await t.settle(Promise.all(this.#pending));
        const end = t.log.logEndOffset;
        const error = await t.settle(new Promise((resolve) => t.log.flush(resolve)));
        if (error === undefined) this.#flushedEnd = end;
        return;
      }
      case "deleteRecords":
        t.log.updateHighWatermark(t.log.logEndOffset);
        this.#start = Math.max(this.#start, Math.floor(t.log.highWatermark / 2));
        await this.#maybe(() => t.settle(t.log.incrementLogStartOffset(this.#start)));
        return;
      case "end":
        await this.#end(step);
    }
  }

  /** May fail while errors are injected. */
  async #maybe(work: () => Promise<unknown>): Promise<void> {
    try {
      await work();
    } catch (error) {
      if (this.#faults.size === 0) throw error;
    }
  }

  #fault({ under, code, hits }: Step & { kind: "fault" }): void {
    const operations = ["write", "open", "rename", "read"] as const;
    const fitting = code === "EIO" ? operations : operations.slice(0, 3);
    const files = this.#t.simulation.files("disk");
    this.#faults.add(files.fail({ operations: [...fitting], under: `${under}/a-0`, code, times: hits }));
    if (code === "EIO") this.#failing.add(under);
  }

  #removeFaults(): void {
    for (const fault of this.#faults) fault.remove();
    this.#faults.clear();
  }

  /**
   * Truncates the log like a follower whose log has diverged. Injected errors are removed first, because a full disk
   * would take the directory offline.
   */
  async #truncate(offset: number): Promise<void> {
    const t = this.#t;
    await t.settle(Promise.all(this.#pending));
    if (offset < Math.max(this.#start, t.log.logStartOffset) || t.failed.length > 0) return;
    this.#removeFaults();
    await t.settle(t.log.truncateTo(offset));
    this.#cutTo(t.log.logEndOffset);
    t.log.assignEpoch(++this.#leaderEpoch, t.log.logEndOffset);
    // Flushes, because a truncation that a power failure partly undoes is not tested here.
    await t.settle(new Promise((resolve) => t.log.flush(resolve)));
  }

  #cutTo(end: number): void {
    for (const offset of [...this.#sent.keys()]) if (offset >= end) this.#sent.delete(offset);
    for (const offset of this.#lost) if (offset >= end) this.#lost.delete(offset);
    this.#acknowledgedEnd = end;
    this.#flushedEnd = Math.min(this.#flushedEnd, end);
  }

  #append(): void {
    const { size } = this.#faults;
    const value = `u${this.#next++}`;
    const sent = this.#t.start(big(value)).then(({ error, baseOffset }) => {
      if (error !== 0 && size + this.#faults.size + this.#failing.size > 0) return;
      assert.strictEqual(error, 0, "appends are never refused");
      this.#sent.set(baseOffset, value);
      this.#acknowledgedEnd = Math.max(this.#acknowledgedEnd, baseOffset + 1);
      this.#t.log.updateHighWatermark(this.#t.log.logEndOffset);
    });
    this.#pending.push(sent);
  }

  async #end({
    how: options,
    events,
  }: {
    readonly how: "kill" | "crash" | "stop";
    readonly events: number;
  }): Promise<void> {
    const t = this.#t;
    await t.simulation.run({ eventsMax: events, forMs: 1000 });
    if (options === "stop") {
      await t.settle(Promise.all(this.#pending));
      // A failed directory is not synced: the next start finds unsynced files there.
      const isSynced = t.store.directoryOf("a", 0)?.state === "online";
      if (t.failed.length > 0) await this.#startWithout();
      this.#removeFaults();
      await t.restart();
      if (isSynced) this.#flushedEnd = Math.max(this.#flushedEnd, this.#acknowledgedEnd);
    } else {
      this.#removeFaults();
      for (const pending of this.#pending) void pending.catch(() => {});
      await t.end(options);
    }
    this.#pending = [];
    await this.#afterStart(options);
  }

  /** The first start after the failure of the log's directory does not have that directory. */
  async #startWithout(): Promise<void> {
    const t = this.#t;
    const location = t.store.directoryOf("a", 0);
    assert(location !== undefined);
    if (location.state === "online") return;
    // Otherwise the next start notifies the controller.
    if (t.log.directory === `${location.path}/a-0`)
      await t.until(() => (t.assigned.at(-1) ?? "/one") === location.path);
    await t.settle(t.store.close());
    this.#removeFaults();
    const gone = t.simulation.files("disk").fail({ operations: ["open", "status"], under: `${location.path}/a-0/` });
    try {
      await t.open();
    } catch (error) {
      // With errors in both directories, two future logs may remain. The start refuses to choose.
      if (this.#failing.size === 2 && /are copies of the same partition/.test(String(error))) return;
      throw error;
    } finally {
      gone.remove();
    }
    const directoryId = t.directory(t.assigned.at(-1) ?? "/one").id;
    const log = await t.settle(t.store.promoteFuture("a", 0, { topicId, directoryId }));
    if (log !== undefined) assert(log.logEndOffset >= this.#acknowledgedEnd, "a copy that lags behind is no log");
  }

  /** Like a broker after a start: replaces a missing log by its copy, and continues moves. */
  async #afterStart(how: "kill" | "crash" | "stop"): Promise<void> {
    const t = this.#t;
    const endMin = how === "crash" ? this.#flushedEnd : this.#acknowledgedEnd;
    const failed = t.failed.splice(0).map((line) => line.split(":")[0] ?? "");
    for (const path of failed) assert(this.#failing.has(path), `${path} went offline`);
    this.#failing.clear();
    if (t.store.get("a", 0) === undefined) {
      const directoryId = t.store.targetOf("a", 0)?.id;
      assert(directoryId !== undefined, "the partition is somewhere");
      assert.strictEqual(t.store.directories.find(({ id }) => id === directoryId)?.path, t.assigned.at(-1));
      await t.settle(t.store.promoteFuture("a", 0, { topicId, directoryId }));
    }
    const { logEndOffset } = t.log;
    assert(logEndOffset >= endMin, `ends at ${logEndOffset}, acknowledged up to ${endMin}`);
    await this.check(how === "crash" ? endMin : undefined);
    this.#cutTo(logEndOffset);
    const location = t.store.directoryOf("a", 0)?.path;
    if (location !== undefined && location !== (t.assigned.at(-1) ?? "/one")) t.assigned.push(location);
    t.log.assignEpoch(++this.#leaderEpoch, logEndOffset);
    await t.settle(t.store.resumeMove("a", 0, t.assign));
  }

  /** A power failure may remove an unflushed segment, above `wholeEnd`, but keep a later one, as in Apache Kafka. */
  async check(wholeEnd = Number.POSITIVE_INFINITY): Promise<void> {
    const values = await this.#t.values();
    const { logStartOffset, logEndOffset } = this.#t.log;
    assert(logStartOffset <= this.#start);
    const offsets = values.map((line) => Number(line.split(":")[0]));
    for (let offset = logStartOffset; offset < logEndOffset; offset++) {
      if (offsets.includes(offset)) continue;
      if (offset >= wholeEnd) this.#lost.add(offset);
      assert(this.#lost.has(offset), `no hole at ${offset}`);
    }
    assert(
      offsets.every((offset, index) => index === 0 || offset > (offsets[index - 1] ?? -1)),
      "in order",
    );
    for (const line of values) {
      const [offset, value] = line.split(":");
      const sent = this.#sent.get(Number(offset));
      if (sent !== undefined) assert.strictEqual(value, sent, `offset ${offset}`);
    }
  }

  async finish(): Promise<void> {
    const t = this.#t;
    await t.settle(Promise.all(this.#pending));
    if (t.failed.length > 0) await this.#end({ how: "stop", events: 0 });
    this.#removeFaults();
    await this.check();
    await t.settle(t.store.close());
    assert.strictEqual(t.pool.outstanding, 0);
    assert.deepStrictEqual(t.failed, []);
  }
}

/**
 * This sequence was once mistaken for data loss: the directory fails, the node stops, and the next start that reads the
 * directory ends in a power failure.
 */
const failedThenCutFromPower: Step[] = [
  { kind: "append", count: 1 },
  { kind: "append", count: 3 },
  { kind: "truncate", back: 1 },
  { kind: "fault", under: "/one", code: "EIO", hits: 1 },
  { kind: "append", count: 1 },
  { kind: "wait", events: 1 },
  { kind: "end", how: "stop", events: 0 },
  { kind: "end", how: "crash", events: 0 },
  { kind: "wait", events: 1 },
];

/** With the seed 602361, the power failure leaves a gap among unflushed records. A later flush does not fill it. */
const flushedAfterGap: Step[] = [
  { kind: "append", count: 1 },
  { kind: "append", count: 4 },
  { kind: "end", how: "kill", events: 1 },
  { kind: "end", how: "crash", events: 0 },
  { kind: "flush" },
  { kind: "wait", events: 1 },
  { kind: "end", how: "kill", events: 0 },
];

/** The node stops before the future log has followed the truncation, so only the epochs tell their records apart. */
const rewrittenDuringMove: Step[] = [
  { kind: "append", count: 2 },
  { kind: "respondLate", afterMs: 1500 },
  { kind: "move", to: "/two" },
  { kind: "wait", events: 120 },
  { kind: "truncate", back: 2 },
  { kind: "append", count: 1 },
  { kind: "flush" },
  { kind: "respondLate", afterMs: 0 },
  { kind: "end", how: "kill", events: 0 },
  { kind: "wait", events: 240 },
];

test("no acknowledged record is lost through random replica moves, shutdowns, kills and power failures", async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 1_000_000 }), steps, async (seed, all) => {
      const t = new MovingStore(seed);
      await t.open();
      await t.create();
      // From then on, the directory's name survives a crash.
      await t.settle(new Promise((resolve) => t.log.flush(resolve)));
      const model = new MovingModel(t);
      for (const step of all) await model.take(step);
      await model.finish();
    }),
    {
      numRuns: 150,
      examples: [
        [1, failedThenCutFromPower],
        [602_361, flushedAfterGap],
        [3, rewrittenDuringMove],
      ],
    },
  );
});
