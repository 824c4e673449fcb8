/** What `samsa/live` adds to a web page. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { buildLiveForPages } from "../tools/live-for-pages.mjs";

test("samsa/live with its handler has at most 10 KB compressed, and imports nothing", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-live-"));
  t.after(() => rmSync(directory, { recursive: true }));
  await buildLiveForPages(directory);
  const code = readFileSync(join(directory, "live.js"), "utf8");
  t.diagnostic(`${gzipSync(code).length} bytes`);
  assert(gzipSync(code).length <= 10_000);
  assert.doesNotMatch(code, /\bimport\b|\brequire\(|\bprocess\./);
});
