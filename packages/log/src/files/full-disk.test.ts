/**
 * A full disk takes no directory offline: checkpoints are delayed, a flush may fail, and everything continues when
 * there is space again.
 */
import assert from "node:assert";
import { test } from "node:test";
import { completed } from "@samsa/env";
import { TestStore } from "../store/test-store.ts";
import { buildTestBatch, TestLog } from "../test-log.ts";

test("a leader epoch that cannot be written on a full disk is written by a later flush", async () => {
  const t = await TestLog.open();
  const full = t.simulation
    .files("disk")
    .fail({ operations: ["open"], code: "ENOSPC", under: "/data/t-0/leader-epoch" });
  assert.strictEqual((await t.append(buildTestBatch({ values: ["a"] }), { leaderEpoch: 7 })).error, 0);
  assert.match(String(await t.flush()), /ENOSPC/);
  assert.strictEqual(t.log.failure, undefined);
  full.remove();
  assert.strictEqual(await t.flush(), undefined);
  assert.strictEqual(t.log.recoveryPoint, 1);
  await t.crash({ recoveryPoint: 1 });
  assert.strictEqual(t.log.latestEpoch, 7);
});

test("bytes that a failed write left at the end of an index are removed when the segment is closed", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 4; index++) await t.append(buildTestBatch({ values: ["v".repeat(900)] }));
  const full = t.simulation
    .files("disk")
    .fail({ operations: ["write"], code: "ENOSPC", under: "/data/t-0/00000000000000000000.index" });
  assert.notStrictEqual((await t.append(buildTestBatch({ values: ["refused".repeat(300)] }))).error, 0);
  full.remove();
  assert.strictEqual((await t.append(buildTestBatch({ values: ["v".repeat(900)] }))).error, 0);
  const index = await t.settle(t.world.files.readWhole("/data/t-0/00000000000000000000.index"));
  assert.strictEqual(index.length % 8, 0);
  assert.strictEqual(t.log.failure, undefined);
});

test("a truncation that cannot lower the recovery point on a full disk changes nothing, and can be retried", async () => {
  const t = new TestStore(["/data"]);
  await t.open();
  const log = await t.create("t", 0);
  for (const value of ["kept", "removed"]) await t.append(log, value);
  await t.settle(completed((done) => log.flush(done)));
  const path = "/data/recovery-point-offset-checkpoint";
  const full = t.simulation.files("disk").fail({ operations: ["write"], code: "ENOSPC", under: path });
  await assert.rejects(t.settle(log.truncateTo(1)), { code: "ENOSPC" });
  assert.deepStrictEqual([t.failed, log.logEndOffset], [[], 2]);
  full.remove();
  await t.settle(log.truncateTo(1));
  assert.deepStrictEqual([await t.text(path), log.logEndOffset], ["0\n1\nt 0 1\n", 1]);
});
