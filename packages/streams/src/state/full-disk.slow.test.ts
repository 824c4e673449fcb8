/** A process that cannot write to its disk any more. This file is also that process. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { bytes, int32, KafkaError } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { keyValueStore } from "../stores/key-value-store.ts";
import { openDiskStorage } from "./disk-storage.ts";

/** How large a file may get, in blocks of 512 bytes or of 1024. */
const blocksMax = 4000;
const rowBytes = 100_000;

async function fill(directory: string): Promise<void> {
  const world = createRealWorld({ logger: silentLogger });
  const storage = await openDiskStorage({ ...world, directory, mergeIntervalMs: 0 });
  const state = await storage.openTask("0_0");
  const definition = keyValueStore({ key: int32, value: bytes });
  const store = definition.open({ name: "s", rows: state.openRows("s", definition), writeChange() {} });
  try {
    for (let key = 0; key < blocksMax; key++) {
      store.put(key, Buffer.alloc(rowBytes), 0);
      state.commit(new Map([["s", key]]));
      await setImmediate();
    }
  } catch (error) {
    assert(KafkaError.is(error));
    assert.equal(store.get(0)?.value.length, rowBytes, "what is there can still be read");
    console.log(error.code, error.message);
  }
  await storage.close();
  console.log("closed");
}

const [, , filledDirectory] = process.argv;
if (filledDirectory !== undefined) {
  await fill(filledDirectory);
  process.exit();
}

test("a state store's commit fails when the disk is full, and the store can still be closed", (t) => {
  if (process.platform === "win32") return t.skip("the shell cannot limit files there");
  const directory = mkdtempSync(join(tmpdir(), "samsa-full-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const limited = `trap '' XFSZ; ulimit -f ${blocksMax}; exec "$0" "$@"`;
  const { stdout, status } = spawnSync("sh", ["-c", limited, process.execPath, import.meta.filename, directory]);
  assert.equal(stdout.toString(), `KAFKA_STORAGE_ERROR state cannot be written to ${join(directory, "0_0")}\nclosed\n`);
  assert.equal(status, 0);
});
