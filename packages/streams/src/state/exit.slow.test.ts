/** A process that exits while its state is written to disk. This file is also that process. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { open } from "lmdb";
import { writeInTransaction } from "./write-transaction.ts";

const openAt = (path: string) => open<Buffer, Buffer>({ path, encoding: "binary", overlappingSync: false });
const [, , writtenDirectory] = process.argv;
if (writtenDirectory !== undefined) {
  const environment = openAt(writtenDirectory);
  await writeInTransaction(environment, async () => environment.putSync(Buffer.from("a"), Buffer.from("committed")));
  await writeInTransaction(environment, async () => {
    environment.putSync(Buffer.from("a"), Buffer.from("unfinished"));
    await setImmediate();
    process.exit(7);
  });
}

test("process.exit() during a write transaction ends the process with its code, and rolls the transaction back", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-exit-"));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, "state");
  const { status } = spawnSync(process.execPath, [import.meta.filename, path], {
    timeout: 20_000,
    killSignal: "SIGKILL",
  });
  assert.equal(status, 7);
  const environment = openAt(path);
  assert.equal(environment.getBinary(Buffer.from("a"))?.toString(), "committed");
  await environment.close();
});
