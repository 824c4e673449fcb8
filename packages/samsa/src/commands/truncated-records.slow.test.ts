/** `samsa truncated-records` with the files that a replica has left. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { truncationFilePath, writeTruncation } from "@samsa/log";
import { buildRecordBatch, compression, recordBatch } from "@samsa/protocol/records";

function run(...args: readonly string[]) {
  const main = join(import.meta.dirname, "..", "main.ts");
  return spawnSync(process.execPath, [main, "truncated-records", ...args], { encoding: "utf8" });
}

async function keep(directory: string, topic: string, value: Buffer): Promise<void> {
  const records = [{ timestamp: 5, key: Buffer.from("k"), value }];
  const batch = buildRecordBatch({ records, compression: compression.GZIP });
  recordBatch.setBaseOffset(batch, 0, 750);
  const file = truncationFilePath(directory, 750, topic);
  writeFileSync(file, batch);
  const offsets = { firstOffset: 750, endOffset: 900, keptEndOffset: 751, highWatermark: 0 };
  const truncation = { topic, partition: 0, ...offsets, sizeInBytes: batch.length, truncatedMs: 0, file };
  await writeTruncation(createRealWorld({ logger: silentLogger }).files, truncation);
}

test("samsa truncated-records prints the kept records beside an invalid file, and deletes those of one topic", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-truncated-"));
  t.after(() => rmSync(directory, { recursive: true }));
  assert.match(run(directory).stderr, /is not a log directory/);
  writeFileSync(join(directory, "meta.properties"), "");
  await keep(directory, "orders", Buffer.from("a\tbook"));
  await keep(directory, "photos", Buffer.from([255]));
  writeFileSync(join(directory, "0.truncated.json"), "{");
  const { stdout, stderr, status } = run(directory);
  assert.equal(stdout, 'orders-0\t750\t"k"\t"a\\tbook"\nphotos-0\t750\t"k"\t{"base64":"/w=="}\n');
  assert.match(stderr, /its description is invalid.*\norders-0: offsets 750 to 899, .*those from 751 on were not kept/);
  assert.equal(status, 1);
  const record = { topic: "orders", partition: 0, offset: 750, timestamp: 5, key: "k", value: "a\tbook" };
  const printed = JSON.parse(run(directory, "--topic", "orders", "--json").stdout);
  assert.deepEqual(printed, { ...record, headers: [], isTransactional: false });
  assert.match(run(directory, "--delete", "--dry-run").stderr, /Would delete orders-0/);
  assert.equal(run(directory, "--delete", "--topic", "orders").status, 0);
  const topicsOfFiles = readdirSync(directory).flatMap((name) => /orders|photos/.exec(name) ?? []);
  assert.deepEqual(topicsOfFiles, ["photos", "photos"]);
});
