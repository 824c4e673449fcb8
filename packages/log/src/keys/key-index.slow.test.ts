/** The costs of the key index, and what happens to its files. */
import assert from "node:assert";
import { test } from "node:test";
import { assertGrowth } from "@samsa/env/simulated";
import { TestStore, topicId } from "../store/test-store.ts";
import { buildTestBatch, TestLog } from "../test-log.ts";
import { batchKeysMax } from "./batch-keys.ts";
import { hashKey } from "./key-hash.ts";
import { pageBytes } from "./key-run.ts";
import { compactLog, indexedConfig, searchKey, untilIndexed } from "./test-keys.ts";

const config = { ...indexedConfig, segmentBytes: 1 << 30, indexIntervalBytes: 4096 };
const last = { newestFirst: true, recordsMax: 1, stepsMax: 1 };

function batchOf(keys: readonly string[], valueBytes = 20): Buffer {
  return buildTestBatch({ keys, values: keys.map((key) => key.padEnd(valueBytes, ".")) });
}

const keysFrom = (first: number, count: number): string[] => Array.from({ length: count }, (_, at) => `k${first + at}`);

async function filled(batches: number, keysOf = (batch: number) => keysFrom(500 * batch, 500), own = config) {
  const t = await TestLog.open({ config: own, keyIndexBytes: 128 * 1024 });
  t.log.updateConfig(own);
  for (let batch = 0; batch < batches; batch++) {
    await t.append(batchOf(keysOf(batch)));
    t.log.updateHighWatermark(t.log.logEndOffset);
  }
  await untilIndexed(t.simulation, t.log);
  return t;
}

const runsOf = async (t: TestLog): Promise<string[]> => (await t.files()).filter((name) => name.endsWith(".keys"));

test("the hash of a key never changes, and depends on the seed and on every byte", () => {
  const key = Buffer.from("..account-17");
  assert.strictEqual(hashKey([1, 2], key, 2, 10), 1632620286);
  const hashes = [
    hashKey([1, 3], key, 2, 10),
    ...Array.from({ length: 11 }, (_, length) => hashKey([1, 2], key, 2, length)),
  ];
  assert.strictEqual(new Set(hashes).size, 12);
});

test("at ten times the records, a start reads no more, and a key's last record at most three more pages", async () => {
  const costs = async (batches: number) => {
    const t = await filled(batches);
    await t.restart();
    t.simulation.startCounting();
    t.log.updateConfig(config);
    await untilIndexed(t.simulation, t.log);
    const startBytes = t.simulation.costs().fileBytesRead;
    const readKeys = async (): Promise<void> => {
      for (let index = 0; index < 50; index++) {
        const offset = (index * 7919) % t.log.logEndOffset;
        const found = await t.settle(searchKey(t.log, `k${offset}`, last));
        assert.deepStrictEqual(found, [`${offset}:${`k${offset}`.padEnd(20, ".")}`]);
      }
    };
    await readKeys();
    t.simulation.startCounting();
    await readKeys();
    return { startBytes, lastBytes: t.simulation.costs().fileBytesRead / 50 };
  };
  const { small, large } = await assertGrowth(23, costs, { startBytes: "constant", lastBytes: "linear" });
  // A lookup reads one page of each run, and their number is logarithmic.
  const seen = `${small.lastBytes} and ${large.lastBytes} bytes for one record`;
  assert(small.lastBytes <= 2 * pageBytes && large.lastBytes <= small.lastBytes + 3 * pageBytes, seen);
});

test("a history reads little more than its records from large batches", async () => {
  const t = await filled(40, () => keysFrom(0, 500));
  const history = () => t.settle(searchKey(t.log, "k250"));
  await history();
  t.simulation.startCounting();
  assert.strictEqual((await history()).length, 40);
  const bytesPerRecord = t.simulation.costs().fileBytesRead / 40;
  assert(bytesPerRecord < 2000, `${bytesPerRecord} bytes for a record`);
});

test("the index writes each entry a logarithmic number of times, into a few files", async () => {
  const t = await filled(200);
  const runs = await runsOf(t);
  assert(runs.length > 0 && runs.length <= 10, `${runs.length} runs`);
  t.simulation.startCounting();
  const before = t.log.sizeInBytes;
  for (let batch = 0; batch < 200; batch++) {
    await t.append(batchOf(keysFrom(0, 500)));
    t.log.updateHighWatermark(t.log.logEndOffset);
  }
  await untilIndexed(t.simulation, t.log);
  const bytesPerRecord = (t.simulation.costs().fileBytesWritten - (t.log.sizeInBytes - before)) / 100_000;
  assert(bytesPerRecord < 8 * 16, `${bytesPerRecord} bytes`);
});

test("a batch with more records than fit into memory is indexed in parts", async () => {
  const t = await filled(0);
  const keys = Array.from({ length: batchKeysMax + 10 }, (_, at) => (at % batchKeysMax === 5 ? "a" : "b"));
  await t.append(buildTestBatch({ keys, values: keys.map(() => ""), compression: 3 }));
  await untilIndexed(t.simulation, t.log);
  assert.deepStrictEqual(await t.settle(searchKey(t.log, "a")), ["5:", `${batchKeysMax + 5}:`]);
});

test("retention, compaction and samsa.key.index=off free the files of the index", async () => {
  const compacted = { ...config, segmentBytes: 64 * 1024, cleanupCompact: true };
  const t = await filled(200, () => keysFrom(0, 500), compacted);
  const indexBytes = async (): Promise<number> => {
    await t.settle(t.log.enforceRetention(0));
    await untilIndexed(t.simulation, t.log);
    const sizes = (await runsOf(t)).map((name) => t.world.files.statusNow(`/data/t-0/${name}`)?.size ?? 0);
    return sizes.reduce((sum, size) => sum + size, 0);
  };
  assert((await indexBytes()) > 1_500_000);
  await compactLog(t);
  const rebuilt = await indexBytes();
  assert(rebuilt > 0 && rebuilt < 100_000, `${rebuilt} bytes`);
  await t.restart();
  t.log.updateConfig({ ...compacted, keyIndex: "off" });
  await t.simulation.run({ forMs: 1000, eventsMax: 10_000 });
  assert.deepStrictEqual(await runsOf(t), []);
  t.log.updateConfig(compacted);
  assert((await indexBytes()) > 0);
  t.log.updateHighWatermark(t.log.logEndOffset);
  await t.settle(t.log.incrementLogStartOffset(t.log.logEndOffset));
  assert.strictEqual(await indexBytes(), 0);
});

test("a replica that moves to another log directory has its index there", async () => {
  const t = new TestStore(["/one", "/two"]);
  const store = await t.open({ limits: { keyIndexBytes: 64 * 1024 } });
  const log = await t.settle(store.create({ topic: "t", topicId, partition: 0, config }));
  log.updateConfig(config);
  const keys = keysFrom(0, 1000);
  for (let round = 0; round < 3; round++) await t.append(log, "", { keys, values: keys });
  log.updateHighWatermark(log.logEndOffset);
  const target = store.directories.find((each) => each !== store.directoryOf("t", 0)) ?? assert.fail();
  await t.settle(store.move("t", 0, target, async () => true));
  await t.simulation.run({ until: () => store.directoryOf("t", 0) === target, forMs: 60_000, eventsMax: 100_000 });
  await t.append(log, "new", { keys: ["k7"] });
  await untilIndexed(t.simulation, log);
  assert((await t.list(`${target.path}/t-0`)).some((name) => name.endsWith(".keys")));
  assert.deepStrictEqual(await t.settle(searchKey(log, "k7")), ["7:k7", "1007:k7", "2007:k7", "3000:new"]);
  assert.deepStrictEqual(
    t.lines.filter(({ level }) => level === "warn" || level === "error"),
    [],
  );
});
