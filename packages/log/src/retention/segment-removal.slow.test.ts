/** The files of removed segments: their names, their descriptors, and concurrent reads. */

import assert from "node:assert";
import { test } from "node:test";
import type { File, FileSystem } from "@samsa/env";
import { seedsOf } from "@samsa/env/seeds";
import { errorCode } from "@samsa/protocol";
import type { LogConfig } from "../log-config.ts";
import { ByteRateThrottle } from "../long-work/throttle.ts";
import { buildTestBatch, smallTestLogConfig, TestLog, type TestLogOptions } from "../test-log.ts";

type Method = Exclude<keyof FileSystem, "renamesOnlyClosedDirectories" | "skipsSyncs">;

function watching(files: FileSystem, calls: Partial<FileSystem>): FileSystem {
  return new Proxy(files, { get: (target, name: Method) => calls[name] ?? target[name]?.bind(target) });
}

/** Tracks which files are open under which name, and which ones lost their last name while they were open. */
class OpenFiles {
  readonly files: FileSystem;
  readonly lostNames: string[] = [];
  readonly #pathOf = new Map<File, string>();

  constructor(files: FileSystem) {
    const noted = (file: File, path: string): File => {
      this.#pathOf.set(file, path);
      const closeNow = file.closeNow.bind(file);
      file.closeNow = () => {
        this.#pathOf.delete(file);
        closeNow();
      };
      return file;
    };
    const rename = async (from: string, to: string): Promise<void> => {
      this.#loses(to);
      await files.rename(from, to);
      // The kernel has renamed the file, but the process does not know yet.
      await files.status(to);
      for (const [file, path] of this.#pathOf) if (path === from) this.#pathOf.set(file, to);
    };
    const remove = (path: string): Promise<void> => {
      this.#loses(path);
      return files.remove(path);
    };
    this.files = watching(files, {
      open: async (path, mode) => noted(await files.open(path, mode), path),
      openNow: (path, mode) => noted(files.openNow(path, mode), path),
      rename,
      remove,
    });
  }

  #loses(path: string): void {
    if (this.open.includes(path)) this.lostNames.push(path);
  }

  get open(): string[] {
    return [...this.#pathOf.values()];
  }
}

async function watched(config: LogConfig, options: TestLogOptions = {}): Promise<[TestLog, OpenFiles]> {
  const t = await TestLog.open({ config, ...options });
  const open = new OpenFiles(t.world.files);
  t.world = { ...t.world, files: open.files };
  await t.restart();
  t.log.updateConfig(config);
  return [t, open];
}

async function fill(t: TestLog, batches: number): Promise<void> {
  for (let index = 0; index < batches; index++)
    await t.append(buildTestBatch({ values: ["v".repeat(300)], keys: [`k${index % 3}`] }));
  t.log.updateHighWatermark(t.log.logEndOffset);
}

/** Starts once everything is flushed. */
async function startCompacting(
  t: TestLog,
  { bytesPerSecond = Number.MAX_VALUE } = {},
): Promise<{ readonly done: Promise<boolean> }> {
  const range = t.log.cleanableRange(t.world.clock.nowMs());
  assert(range !== undefined);
  await t.flush();
  const throttle = new ByteRateThrottle(t.world.clock, { bytesPerSecond });
  return { done: t.log.compact(range, { throttle, offsetMapBytesMax: 1 << 16, offsetMapLoadFactor: 0.9 }) };
}

async function compact(t: TestLog): Promise<boolean> {
  return t.settle((await startCompacting(t)).done);
}

test("a deleted segment's files are closed before they are unlinked, and are not open during the file deletion delay", async () => {
  const config = { ...smallTestLogConfig, segmentBytes: 1024, cleanupCompact: true, cleanupDelete: true };
  const [t, open] = await watched(config);
  // Twice, because the second replacement uses the names of the files that the first one has replaced.
  for (let round = 0; round < 2; round++) {
    await fill(t, 20);
    await compact(t);
  }
  t.log.updateConfig({ ...config, retentionBytes: 2000 });
  await fill(t, 20);
  await t.settle(t.log.enforceRetention(t.world.clock.nowMs()));
  await t.settle(t.log.truncateTo(t.log.logEndOffset - 5));
  assert((await t.files()).some((name) => name.endsWith(".deleted")));
  assert.deepStrictEqual(
    open.open.filter((path) => path.endsWith(".deleted")),
    [],
  );
  await t.simulation.run({ eventsMax: 10_000, forMs: smallTestLogConfig.fileDeleteDelayMs + 1000 });
  assert(!(await t.files()).some((name) => name.endsWith(".deleted")));
  assert.deepStrictEqual(open.lostNames, []);
  await t.settle(t.log.close());
  assert.deepStrictEqual(open.open, []);
});

test("a read in progress succeeds while its segment is renamed for deletion", async () => {
  for (const seed of seedsOf(20)) {
    const [t] = await watched({ ...smallTestLogConfig, segmentBytes: 1024 }, { isSlow: true, seed });
    await fill(t, 20);
    // Closes all files and unloads the indexes of the first segment.
    await t.restart();
    t.log.updateHighWatermark(20);
    // After slow calls, the directory is read in the thread pool.
    for (let reads = 0; reads < 5; reads++) (await t.read({ offset: 15 })).release();
    let error: number | undefined;
    t.log.read({ offset: 1, bytesMax: 1000, minOneBatch: true, upTo: 20 }, (result) => {
      error = result.error;
      result.release();
    });
    await t.settle(t.log.incrementLogStartOffset(10));
    await t.simulation.run({ eventsMax: 1000, forMs: 10 });
    assert.strictEqual(error, errorCode.NONE, `seed ${seed}`);
    assert(!(await t.files()).includes("00000000000000000000.log"), `an empty file under the old name, seed ${seed}`);
    await t.restart();
  }
});

test("a flush succeeds if a segment is deleted while that segment is being synced", async () => {
  const t = await TestLog.open({ config: { ...smallTestLogConfig, segmentBytes: 1024 } });
  await fill(t, 30);
  // Everything must be synced, which takes half a second for each log.
  t.killOnly();
  const { files, clock } = t.world;
  const openNow: FileSystem["openNow"] = (path, mode) => {
    const file = files.openNow(path, mode);
    const sync = file.sync.bind(file);
    if (path.endsWith(".log")) file.sync = (done) => void clock.setTimer(500, () => sync(done));
    return file;
  };
  t.world = { ...t.world, files: watching(files, { openNow }) };
  await t.reopen({ recoveryPoint: 0 });
  t.log.updateHighWatermark(30);
  const flushed = new Promise((resolve) => t.log.flush(resolve));
  // The flush has started.
  await t.files();
  await t.settle(t.log.incrementLogStartOffset(10));
  assert.strictEqual(await t.settle(flushed), undefined);
  assert.strictEqual(t.log.recoveryPoint, 30);
});

test("a compaction whose segments are deleted is aborted, and the next compaction succeeds", async () => {
  const config = { ...smallTestLogConfig, segmentBytes: 1024, cleanupCompact: true, cleanupDelete: true };
  const outcomes = new Set<unknown>();
  for (let seconds = 0; seconds < 40; seconds++) {
    const t = await TestLog.open({ config });
    t.log.updateConfig(config);
    await fill(t, 30);
    // About one second per segment: all are read for their keys first, and then again.
    const { done } = await startCompacting(t, { bytesPerSecond: 1000 });
    const outcome = done.catch((error: unknown) => error);
    await t.simulation.run({ eventsMax: 100_000, forMs: seconds * 1000 });
    await t.settle(t.log.incrementLogStartOffset(20));
    outcomes.add(await t.settle(outcome));
    assert.strictEqual(t.log.failure, undefined);
    await fill(t, 20);
    assert.strictEqual(await compact(t), true);
    await t.restart();
  }
  assert.deepStrictEqual([...outcomes].sort(), [false, true]);
});
