/** A process that is killed while it writes its state to disk. This file is also that process. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { int32 } from "@samsa/client";
import { createRealWorld, type Logger, silentLogger } from "@samsa/env";
import { keyValueStore } from "../stores/key-value-store.ts";
import { openDiskStorage } from "./disk-storage.ts";

const world = createRealWorld({ logger: silentLogger });
const types = { key: int32, value: int32 };
const rowCount = 1000;
const kills = 3;

/** All rows have the number of the commit that they belong to. */
async function write(directory: string): Promise<never> {
  // One line for each merge.
  const logger: Logger = { ...silentLogger, debug: (message) => console.log(message) };
  const storage = await openDiskStorage({ ...world, logger, directory, mergeIntervalMs: 0 });
  const state = await storage.openTask("0_0");
  const definition = keyValueStore(types);
  const store = definition.open({ name: "s", rows: state.openRows("s", definition), writeChange() {} });
  for (let position = (state.positionOf("s") ?? 0) + 1; ; position++) {
    for (let key = 0; key < rowCount; key++) store.put(key, position, 0);
    state.commit(new Map([["s", position]]));
    await setImmediate();
  }
}

/** The next merge has begun then. */
async function killedAfter(directory: string, merges: number): Promise<void> {
  const writer = spawn(process.execPath, [import.meta.filename, directory], { stdio: ["ignore", "pipe", "inherit"] });
  let lines = 0;
  writer.stdout.on("data", (chunk: Buffer) => {
    lines += chunk.toString().split("\n").length - 1;
    if (lines >= merges) writer.kill("SIGKILL");
  });
  const [, signal] = await once(writer, "close");
  assert.equal(signal, "SIGKILL", "the writer must not end by itself");
}

const [, , writersDirectory] = process.argv;
if (writersDirectory !== undefined) await write(writersDirectory);

test("after a kill, a state store's rows and changelog position on disk belong to the same commit", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-killed-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  let last = 0;
  for (let kill = 0; kill < kills; kill++) {
    await killedAfter(directory, 2 + 3 * kill);
    const storage = await openDiskStorage({ ...world, directory });
    const state = await storage.openTask("0_0");
    const definition = keyValueStore(types);
    const store = definition.open({ name: "s", rows: state.openRows("s", definition), writeChange() {} });
    const position = state.positionOf("s") ?? 0;
    assert(position > last, `nothing reached the disk since position ${last}`);
    for (let key = 0; key < rowCount; key++) assert.equal(store.get(key)?.value, position);
    await storage.close();
    last = position;
  }
});
