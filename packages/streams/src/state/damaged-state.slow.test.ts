/** State that is corrupted, or was written by an earlier version. */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { KafkaError, text } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { keyValueStore } from "../stores/key-value-store.ts";
import type { StoreRows } from "../stores/rows.ts";
import type { StateStorage, TaskState } from "../stores/task-state.ts";
import { openDiskStorage } from "./disk-storage.ts";

const world = createRealWorld({ logger: silentLogger });
const definition = keyValueStore({ key: text, value: text });
const file = join("0_0", "data.mdb");

interface Opened {
  readonly storage: StateStorage;
  readonly state: TaskState;
  readonly rows: StoreRows;
}

async function open(directory: string): Promise<Opened> {
  const storage = await openDiskStorage({ ...world, directory });
  const state = await storage.openTask("0_0");
  return { storage, state, rows: state.openRows("totals", definition) };
}

function newDirectory(t: TestContext): string {
  const directory = mkdtempSync(join(tmpdir(), "samsa-damaged-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

function write({ state, rows }: Opened, model: Map<string, string>, count: number, position: number): void {
  for (let row = 0; row < count; row++) {
    const [key, value] = [`key ${row}`, `total ${position} `.repeat(row % 50 === 0 ? 500 : 3)];
    rows.set(Buffer.from(key), { value: Buffer.from(value), timestamp: position });
    model.set(key, value);
  }
  state.commit(new Map([["totals", position]]));
}

function compare(rows: StoreRows, model: ReadonlyMap<string, string>): void {
  const found = new Map(Array.from(rows.range(), ([key, { value }]) => [key.toString(), value.toString()]));
  assert.deepEqual(
    [...found],
    [...model].sort(([one], [other]) => (one < other ? -1 : 1)),
  );
  for (const [key, value] of model) assert.equal(rows.get(Buffer.from(key))?.value.toString(), value);
}

test("a state store with a corrupted file opens either with all its rows or empty, never with wrong rows", async (t) => {
  const original = newDirectory(t);
  const written = new Map<string, string>();
  for (let position = 1; position <= 3; position++) {
    const opened = await open(original);
    write(opened, written, 600 / position, position);
    await opened.storage.close();
  }
  const { random } = createSimulation({ seed: 1 }).world("state");
  const bytes = readFileSync(join(original, file));
  let setAside = 0;
  const rounds = 30;
  for (let round = 0; round < rounds; round++) {
    const directory = newDirectory(t);
    cpSync(original, directory, { recursive: true });
    const damaged = Buffer.from(bytes);
    const at = random.integer(bytes.length);
    const page = at - (at % 4096);
    if (round % 3 === 0) damaged.fill(0, page, page + 4096);
    else if (round % 3 === 1) damaged.writeUInt8(damaged.readUInt8(at) ^ (1 << random.integer(8)), at);
    else bytes.copy(damaged, page, 4096 * random.integer(bytes.length / 4096), bytes.length);
    writeFileSync(join(directory, file), damaged.subarray(0, bytes.length));
    const opened = await open(directory);
    const model = new Map(written);
    if (opened.state.positionOf("totals") === undefined) {
      setAside++;
      model.clear();
    }
    compare(opened.rows, model);
    write(opened, model, 300, 4);
    await opened.storage.close();
    const again = await open(directory);
    compare(again.rows, model);
    await again.storage.close();
  }
  assert(setAside > rounds / 4 && setAside < rounds, `${setAside} of ${rounds} were set aside`);
});

test("a row that is corrupted while its state store is open causes an error, and the next start resets the state", async (t) => {
  const directory = newDirectory(t);
  const first = await open(directory);
  write(first, new Map(), 100, 1);
  await first.storage.close();
  const second = await open(directory);
  const bytes = readFileSync(join(directory, file));
  for (let at = bytes.indexOf("total 1 "); at >= 0; at = bytes.indexOf("total 1 ", at + 1)) bytes.write("tidal 7 ", at);
  writeFileSync(join(directory, file), bytes);
  const isRefused = (error: unknown): boolean => KafkaError.is(error) && error.code === "KAFKA_STORAGE_ERROR";
  assert.throws(() => second.rows.get(Buffer.from("key 7")), isRefused);
  assert.throws(() => [...second.rows.range()], isRefused);
  await second.storage.close();
  const third = await open(directory);
  assert.equal(third.state.positionOf("totals"), undefined);
  await third.storage.close();
  assert(readdirSync(directory).includes("0_0-damaged"));
});

test("a state store in format version 1 opens with all rows and accepts new writes", async (t) => {
  const directory = newDirectory(t);
  cpSync(join(import.meta.dirname, "..", "testdata", "state-format-1"), directory, { recursive: true });
  const model = new Map(Array.from({ length: 300 }, (_, row) => [`key ${row}`, `total ${row}`]));
  model.set("k".repeat(3000), "v".repeat(9000));
  const first = await open(directory);
  assert.equal(first.state.positionOf("totals"), 302);
  compare(first.rows, model);
  assert.equal(first.rows.get(Buffer.from("key 7"))?.timestamp, 1_750_000_000_007);
  write(first, model, 100, 400);
  await first.storage.close();
  const second = await open(directory);
  assert.equal(second.state.positionOf("totals"), 400);
  compare(second.rows, model);
  await second.storage.close();
  assert.equal(readFileSync(join(directory, "format"), "latin1"), "2\n");
});
