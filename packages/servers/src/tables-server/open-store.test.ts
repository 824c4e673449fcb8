/** Who can read the folder that a node creates for its tables. */
import assert from "node:assert/strict";
import { chmodSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { openTablesStore } from "./open-store.ts";

test("other users can read a new folder of tables, unless the node is secured", {
  skip: process.platform === "win32",
}, async (t) => {
  const parent = mkdtempSync(join(tmpdir(), "samsa-tables-"));
  const before = process.umask("022");
  t.after(() => {
    process.umask(before);
    rmSync(parent, { recursive: true });
  });
  chmodSync(parent, "755");
  const modesOf = async (folder: string, isSecured: boolean): Promise<string> => {
    const { store } = openTablesStore(folder, createRealWorld({ logger: silentLogger }), isSecured);
    await store.putNew("orders/v1", Buffer.from("row"));
    return [folder, join(folder, "orders/v1")].map((path) => (statSync(path).mode & 0o777).toString(8)).join();
  };
  assert.equal(await modesOf(join(parent, "open"), false), "755,644");
  assert.equal(await modesOf(join(parent, "secured"), true), "700,600");
  assert.equal(await modesOf(parent, true), "755,644");
});
