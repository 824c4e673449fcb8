/** The batches of large requests take turns, so that a bulk load does not delay small requests. */
import assert from "node:assert";
import { test } from "node:test";
import { compression } from "@samsa/protocol/records";
import { defaultLogConfig } from "../log-config.ts";
import type { PartitionLog } from "../partition-log.ts";
import { TestStore } from "../store/test-store.ts";
import { buildTestBatch, buildTestMarker } from "../test-log.ts";

async function openLogs(count: number) {
  const t = new TestStore(["/data"]);
  const store = await t.open({ configFor: () => defaultLogConfig });
  const logs: PartitionLog[] = [];
  for (let partition = 0; partition < count; partition++) {
    logs.push(await t.create("a", partition));
    logs[partition]!.updateConfig(defaultLogConfig);
    await t.append(logs[partition]!, "first");
  }
  const { context } = store.directories[0]!;
  context.batchThreads.workers.shouldOffload = () => false;
  /** The names of the requests, once for each batch, in the order of the results. */
  const completed: string[] = [];
  /** Sends one request with this batch for each of the logs. */
  const request = (name: string, targets: readonly PartitionLog[], batch: Buffer): Promise<unknown> => {
    const owner = context.pool.take(batch.length * targets.length);
    const appends = targets.map((log, index) => {
      const records = owner.bytes.subarray(index * batch.length, (index + 1) * batch.length);
      batch.copy(records);
      return new Promise<void>((resolve) =>
        log.append({ records, owner, leaderEpoch: 0, origin: "client" }, ({ error }) => {
          completed.push(error === 0 ? name : `${name}: error ${error}`);
          resolve();
        }),
      );
    });
    owner.release();
    return Promise.all(appends);
  };
  return { t, logs, context, completed, request };
}

const batchOf = (bytes: number): Buffer => buildTestBatch({ values: ["x".repeat(bytes)] });

for (const codec of [compression.NONE, compression.LZ4]) {
  test(`a small request with codec ${codec} waits for the same number of batches behind a request that is ten times as large`, async () => {
    const positions: number[] = [];
    for (const count of [60, 600]) {
      const { t, logs, completed, request } = await openLogs(count + 1);
      const bulk = request("bulk", logs.slice(1), batchOf(20_000));
      const small = request("small", logs.slice(0, 1), buildTestBatch({ values: ["x"], compression: codec }));
      await t.settle(Promise.all([bulk, small]));
      assert.strictEqual(completed.filter((name) => name === "bulk").length, count);
      positions.push(completed.indexOf("small"));
    }
    assert.strictEqual(positions[0], positions[1]);
    assert(positions[0]! < 50, `after ${positions[0]} batches`);
  });
}

test("a large request passes the waiting batches of a much larger one", async () => {
  const { t, logs, completed, request } = await openLogs(102);
  const bulk = request("bulk", logs.slice(2), batchOf(100_000));
  await t.settle(Promise.all([bulk, request("medium", logs.slice(0, 2), batchOf(30_000))]));
  assert(completed.lastIndexOf("medium") < 30, `after ${completed.lastIndexOf("medium")} batches`);
});

test("a very large request is not starved by an endless stream of large ones", async () => {
  const { t, logs, completed, request } = await openLogs(60);
  let isDone = false;
  const stream = async (log: PartitionLog): Promise<void> => {
    while (!isDone && completed.length < 2000) await request("stream", [log], batchOf(100_000));
  };
  const bulk = request("bulk", logs.slice(30), batchOf(100_000)).then(() => (isDone = true));
  await t.settle(Promise.all([bulk, ...logs.slice(0, 30).map(stream)]));
  assert(completed.lastIndexOf("bulk") < 120, `after ${completed.lastIndexOf("bulk")} batches`);
});

test("after a write has stalled, the slow write of a bulk load leaves the event loop and holds only its own partition", async () => {
  const { t, logs, context, completed, request } = await openLogs(3);
  const { clock } = t.world;
  // A synchronous call takes no time in the simulation.
  const monotonicMs = clock.monotonicMs.bind(clock);
  context.disk.timed(0, () => Object.assign(clock, { monotonicMs: () => monotonicMs() + 100 }));
  t.simulation.files("disk").delay({ under: "/data/a-0", latencyMs: 100 });
  await t.settle(new Promise<void>((resolve) => clock.setTimer(5000, resolve)));
  assert.strictEqual(context.disk.state, "idle");
  const slow = request("slow", logs.slice(0, 1), batchOf(50_000));
  const others = [request("large", logs.slice(1, 2), batchOf(50_000)), request("small", logs.slice(2), batchOf(10))];
  await t.settle(Promise.all([slow, ...others]));
  assert.deepStrictEqual(completed, ["small", "large", "slow"]);
});

test("the requests of a bulk load that arrive in consecutive turns share their writes, unless small requests append", async (context) => {
  const { t, logs, context: storage, request } = await openLogs(4);
  const writes = context.mock.method(storage.writeback, "wrote");
  const nextTurn = () => new Promise<void>((resolve) => t.world.clock.defer(resolve));
  const writesOf = async (turns: number): Promise<number> => {
    writes.mock.resetCalls();
    const requests: Promise<unknown>[] = [];
    for (; requests.length < turns; await nextTurn()) requests.push(request("bulk", logs, batchOf(10_000)));
    await Promise.all(requests);
    return writes.mock.callCount() / logs.length;
  };
  assert.strictEqual(await t.settle(writesOf(3)), 3);
  storage.turnBudget.totalBytes += 2 ** 30;
  assert.strictEqual(await t.settle(writesOf(3)), 1);
  assert((await t.settle(writesOf(40))) >= 5, "an endless load is written, too");
});

test("a transaction whose marker waits behind a large request is no longer open", async () => {
  const { t, logs, request } = await openLogs(30);
  const log = logs.at(-1)!;
  await t.append(log, "t", { producerId: 9, producerEpoch: 0, baseSequence: 0, isTransactional: true });
  const bulk = request("bulk", logs, batchOf(100_000));
  assert(log.hasOpenTransaction(9, 0));
  const records = buildTestMarker("ABORT", 9, 1000);
  const marker = new Promise((done) =>
    log.append({ records, owner: undefined, leaderEpoch: 0, origin: "coordinator" }, done),
  );
  assert(!log.hasOpenTransaction(9, 0), "a late batch would begin a transaction that no coordinator ends");
  await t.settle(Promise.all([bulk, marker]));
  await t.append(log, "t", { producerId: 9, producerEpoch: 0, baseSequence: 1, isTransactional: true });
  assert(log.hasOpenTransaction(9, 0));
});

const endings: Readonly<Record<string, (log: PartitionLog) => unknown>> = {
  "a new epoch of the same leader": (log) => {
    log.refuseWaiting({ staysLeader: true });
    log.assignEpoch(1, log.logEndOffset);
  },
  "a clean stop": (log) => log.close(),
  "`whenWritten` resolves": (log) => log.whenWritten().then(() => assert.strictEqual(log.logEndOffset, 2)),
};
for (const [name, end] of Object.entries(endings)) {
  test(`batches that wait only for a turn are written before ${name}`, async () => {
    const { t, logs, completed, request } = await openLogs(30);
    await t.settle(Promise.all([request("bulk", logs, batchOf(100_000)), ...logs.map(end)]));
    assert.deepStrictEqual(new Set(completed), new Set(["bulk"]));
  });
}
