/** Compares state on disk with a plain map, through commits, aborts, merges, restarts and crashes. */
import assert from "node:assert/strict";
import {
  cpSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { bytes, KafkaError, text } from "@samsa/client";
import { createRealWorld, type Logger, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { windowStore } from "../dsl/custom-stores.ts";
import { keyValueStore } from "../stores/key-value-store.ts";
import type { StoreRow, StoreRows } from "../stores/rows.ts";
import type { StoreDefinition } from "../stores/store-definition.ts";
import type { StateStorage, TaskState } from "../stores/task-state.ts";
import { type DiskStorageOptions, openDiskStorage } from "./disk-storage.ts";

const world = createRealWorld({ logger: silentLogger });
/** The first byte of a key is its group. */
const definition: StoreDefinition = {
  ...keyValueStore({ key: bytes, value: bytes }),
  groupBytes: (key) => Math.min(1, key.length),
};

function newDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "samsa-state-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function open(directory: string, options: Partial<DiskStorageOptions> = {}): Promise<StateStorage> {
  return openDiskStorage({ ...world, directory, ...options });
}

type Model = ReadonlyMap<string, string>;

const namesOf = (rows: Iterable<StoreRow>): string[] =>
  Array.from(rows, ([key, { value }]) => `${key.toString("latin1")}=${value}`);

for (const [kind, seed] of [
  ["disk", 1],
  ["disk", 2],
  ["disk", 3],
  ["memory", 4],
] as const) {
  test(`random operations on a disk store give the same rows as a Map (${kind}, seed ${seed})`, async (t) => {
    const { random } = createSimulation({ seed }).world("state");
    const directories = [newDirectory(t)];
    /** Some keys are empty, and some are too long for LMDB and have the same prefix. */
    const newKey = (): string => {
      const length = [0, 1, 2, 3, 1899, 1900, 1901, 3000][random.integer(8)]!;
      if (length === 0) return "";
      return "ab"[random.integer(2)]!.repeat(length).slice(3) + "aÿ\0".slice(0, length) + "xyz"[random.integer(3)];
    };
    /** The rows at each commit, by position. */
    const committed: Model[] = [new Map()];
    let model = new Map<string, string>();
    let storage: StateStorage;
    let state: TaskState;
    let rows: StoreRows;
    const reopen = async (): Promise<void> => {
      storage = await open(directories.at(-1)!, { mergeIntervalMs: 0 });
      state = await storage.openTask("0_0");
      rows = state.openRows("s", { ...definition, kind });
      const position = state.positionOf("s") ?? 0;
      model = new Map(committed[position]);
      committed.length = position + 1;
    };
    const sorted = (): string[] => Array.from(model, ([key, value]) => `${key}=${value}`).sort();
    await reopen();
    for (let step = 0; step < 1500; step++) {
      const key = newKey();
      const keyBytes = Buffer.from(key, "latin1");
      const choice = random.integer(100);
      if (choice < 45) {
        rows!.set(keyBytes, { value: Buffer.from(String(step)), timestamp: step });
        model.set(key, String(step));
      } else if (choice < 65) {
        rows!.set(keyBytes, null);
        model.delete(key);
      } else if (choice < 80) {
        committed.push(new Map(model));
        state!.commit(new Map([["s", committed.length - 1]]));
      } else if (choice < 84) {
        state!.abort();
        model = new Map(committed.at(-1));
      } else if (choice < 96) {
        await setImmediate();
      } else if (choice < 97) {
        state!.clear("s");
        assert.equal(state!.positionOf("s"), undefined);
        model.clear();
        committed.push(new Map());
        state!.commit(new Map([["s", committed.length - 1]]));
      } else if (choice < 98) {
        // Simulates a kill: the state is not closed, and its files are opened again.
        const directory = newDirectory(t);
        cpSync(directories.at(-1)!, directory, { recursive: true, filter: (path) => !path.endsWith("lock.mdb") });
        const killed = storage!;
        directories.push(directory);
        await reopen();
        await killed.close();
      } else if (choice < 99) {
        await storage!.close();
        const last = committed.length - 1;
        await reopen();
        assert.equal(committed.length - 1, kind === "disk" ? last : 0, "a clean stop loses nothing on the disk");
      }
      assert.equal(rows!.get(keyBytes)?.value.toString(), model.get(key));
      if (step % 5 !== 0) continue;
      assert.deepEqual(namesOf(rows!.range()), sorted());
      const [from, to] = [newKey(), newKey()].sort() as [string, string];
      const [first, last] = [Buffer.from(from, "latin1"), Buffer.from(to, "latin1")];
      const within = sorted().filter((row) => row >= from && row < `${to}=~`);
      assert.deepEqual(namesOf(rows!.range({ from: first, to: last })), within);
      assert.deepEqual(namesOf(rows!.range({ from: first, to: last, isReversed: true })), within.toReversed());
      // The empty key is in no group.
      if (from === "") continue;
      const group = within.filter((row) => row[0] === from[0]);
      assert.deepEqual(namesOf(rows!.between(first, last)), group);
      const lastRow = rows!.lastBetween(first, last);
      assert.deepEqual(namesOf(lastRow === undefined ? [] : [lastRow]), group.slice(-1));
    }
    await storage!.close();
  });
}

test("a state directory is refused if another process uses it or its format is unknown", async (t) => {
  const directory = newDirectory(t);
  const storage = await open(directory);
  const isRefused = (what: RegExp) => (error: unknown) => KafkaError.is(error) && what.test(error.message);
  await assert.rejects(open(directory), isRefused(new RegExp(`another process uses the state in ${directory}`)));
  await storage.close();
  writeFileSync(join(directory, "format"), "3\n");
  await assert.rejects(open(directory), isRefused(/has format 3, but this version supports 2/));
});

test("the start of an unfinished restore is stored with its position", async (t) => {
  const directory = newDirectory(t);
  const found: unknown[] = [];
  for (const timeMs of [7, undefined, undefined]) {
    const storage = await open(directory);
    const state = await storage.openTask("0_0");
    found.push(state.restoreStartOf?.("s"));
    state.noteRestoreStart?.("s", timeMs);
    await storage.close();
  }
  assert.deepEqual(found, [undefined, 7, undefined]);
});

test("a task's local state is deleted if it has been unused for a day, both at startup and when the task is assigned again", async (t) => {
  const directory = newDirectory(t);
  const longAgo = new Date(Date.now() - 25 * 60 * 60 * 1000);
  const age = (task: string): void => utimesSync(join(directory, task, "data.mdb"), longAgo, longAgo);
  await stateWithRows(directory, 1);
  let storage = await open(directory);
  await storage.openTask("0_1");
  await storage.close();
  age("0_0");
  storage = await open(directory);
  assert.deepEqual(readdirSync(directory), ["0_1", "format", "lock"]);
  const state = await storage.openTask("0_0");
  state.openRows("s", definition);
  state.commit(new Map([["s", 7]]));
  await state.close();
  age("0_0");
  assert.equal((await storage.openTask("0_0")).positionOf("s"), undefined);
  await storage.close();
});

test("the cleanup of unused local state clears stores that have a changelog, and keeps stores that have none", async (t) => {
  const directory = newDirectory(t);
  const key = Buffer.from("key");
  const options = { storesWithoutChangelog: () => ["only here"] };
  const stores = ["only here", "logged"];
  let storage = await open(directory, options);
  let state = await storage.openTask("0_0");
  for (const store of stores) state.openRows(store, definition).set(key, { value: key, timestamp: 0 });
  state.commit(new Map([["logged", 7]]));
  await storage.close();
  const longAgo = new Date(Date.now() - 72 * 60 * 60 * 1000);
  utimesSync(join(directory, "0_0", "data.mdb"), longAgo, longAgo);
  // The second start finds what the first has left.
  for (let start = 0; start < 2; start++) {
    storage = await open(directory, options);
    state = await storage.openTask("0_0");
    const rows = stores.map((store) => state.openRows(store, definition).get(key)?.value);
    assert.deepEqual([rows, state.positionOf("logged")], [[key, undefined], undefined]);
    await storage.close();
  }
});

test("a state store applies backpressure when writes arrive faster than the disk takes them", async (t) => {
  const directory = newDirectory(t);
  const changedBytesMax = 1024 * 1024;
  const storage = await open(directory, { changedBytesMax });
  const state = await storage.openTask("0_0");
  const rows = state.openRows("s", definition);
  let waits = 0;
  for (let row = 0; waits < 3; row++) {
    rows.set(Buffer.from(String(row)), { value: Buffer.alloc(10_000), timestamp: 0 });
    state.commit(new Map([["s", row]]));
    const room = state.room();
    if (room === undefined) continue;
    await room;
    waits++;
    assert.equal(state.room(), undefined);
    assert(row <= (waits + 1) * (changedBytesMax / 10_000 + 1), `row ${row} after ${waits} waits`);
  }
  await storage.close();
});

test("a store that changes from disk to memory is restored from the start of its changelog", async (t) => {
  const directory = newDirectory(t);
  await stateWithRows(directory, 1);
  const storage = await open(directory);
  const state = await storage.openTask("0_0");
  state.openRows("s", { ...definition, kind: "memory" });
  assert.equal(state.positionOf("s"), undefined);
  await storage.close();
});

test("a window store deletes expired windows from disk", async (t) => {
  const directory = newDirectory(t);
  const store = windowStore({ key: text, value: text, sizeMs: 10, retentionMs: 100 });
  const storage = await open(directory, { mergeIntervalMs: 0 });
  let state = await storage.openTask("0_0");
  let windows = store.open({ name: "w", rows: state.openRows("w", store), writeChange() {} });
  const put = (startMs: number): void => windows.put({ key: "a", startMs, endMs: startMs + 10 }, "x", startMs);
  for (let startMs = 0; startMs < 100; startMs += 10) put(startMs);
  state.commit(new Map());
  await state.close();
  state = await storage.openTask("0_0");
  const rows = state.openRows("w", store);
  windows = store.open({ name: "w", rows, writeChange() {} });
  put(150);
  put(500);
  while (Array.from(rows.range()).length > 1) {
    state.commit(new Map());
    await setImmediate();
  }
  await storage.close();
});

async function stateWithRows(directory: string, count: number): Promise<void> {
  const storage = await open(directory);
  const state = await storage.openTask("0_0");
  const rows = state.openRows("s", definition);
  for (let key = 0; key < count; key++)
    rows.set(Buffer.from(`key ${key}`), { value: Buffer.alloc(1000), timestamp: 0 });
  state.commit(new Map([["s", count]]));
  await storage.close();
}

const damages: Record<string, (file: string) => void> = {
  "other bytes at its beginning": (file) => {
    const bytes = readFileSync(file);
    writeFileSync(file, bytes.fill(7, 0, 10_000));
  },
  "no end": (file) => truncateSync(file, 100_000),
  "no bytes": (file) => truncateSync(file, 0),
};

for (const [damage, apply] of Object.entries(damages)) {
  test(`a task's local state with ${damage} is moved aside, and the store starts empty`, async (t) => {
    const directory = newDirectory(t);
    await stateWithRows(directory, 1000);
    apply(join(directory, "0_0", "data.mdb"));
    const warnings: string[] = [];
    const logger: Logger = { ...silentLogger, warn: (message) => void warnings.push(message) };
    const storage = await open(directory, { logger });
    const state = await storage.openTask("0_0");
    assert.equal(state.positionOf("s"), undefined);
    assert.deepEqual(namesOf(state.openRows("s", definition).range()), []);
    await storage.close();
    assert.match(warnings.join(), /0_0 cannot be read: it is moved aside/);
    assert.deepEqual(readdirSync(directory), ["0_0", "0_0-damaged", "format", "lock"]);
  });
}
