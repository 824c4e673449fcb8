/** One partition on a simulated disk: appends, reads, rolling, lookups by timestamp, flushes and errors. */
import assert from "node:assert";
import { test } from "node:test";
import { errorCode } from "@samsa/protocol";
import { buildRecordBatch, compression, recordBatch } from "@samsa/protocol/records";
import * as fc from "fast-check";
import { decodeProducerSnapshot } from "./producers/producer-snapshot.ts";
import { buildTestBatch, smallTestLogConfig, TestLog } from "./test-log.ts";

test("appended records are read back with their offsets, from memory and from disk", async () => {
  const t = await TestLog.open();
  const first = await t.append(buildTestBatch({ values: ["a", "b"] }));
  const second = await t.append(buildTestBatch({ values: ["c"] }));
  assert.deepStrictEqual([first.error, first.baseOffset, first.lastOffset], [0, 0, 1]);
  assert.deepStrictEqual([second.error, second.baseOffset, second.lastOffset], [0, 2, 2]);
  assert.deepStrictEqual(await t.values(), ["0:a", "1:b", "2:c"]);
  await t.restart({ tailCacheBytesMax: 0 });
  assert.deepStrictEqual(await t.values(), ["0:a", "1:b", "2:c"]);
  assert.deepStrictEqual(await t.values(1), ["1:b", "2:c"]);
});

test("appends of one event loop iteration complete in order, never synchronously", async () => {
  const t = await TestLog.open();
  const order: number[] = [];
  const results = [0, 1, 2].map(async (index) => {
    const result = await t.start(buildTestBatch({ values: [String(index)] }));
    order.push(result.baseOffset);
  });
  assert.strictEqual(t.log.logEndOffset, 0);
  await t.settle(Promise.all(results));
  assert.deepStrictEqual(order, [0, 1, 2]);
});

test("a log describes its segments oldest first, also after a restart and during deletions", async () => {
  const t = await TestLog.open({ isSlow: true });
  for (let index = 0; index < 10; index++)
    await t.append(buildTestBatch({ values: ["x".repeat(1500)], timestamp: index }));
  const expected = [0, 2, 4, 6, 8].map((baseOffset) => ({ baseOffset, maxTimestamp: baseOffset + 1 }));
  const described = async () =>
    (await t.settle(t.log.describeSegments())).map(({ baseOffset, maxTimestamp }) => ({ baseOffset, maxTimestamp }));
  assert.deepStrictEqual(await described(), expected);
  await t.restart();
  assert.deepStrictEqual(await described(), expected);
  t.log.updateHighWatermark(10);
  const [whileSomeGo] = await t.settle(Promise.all([described(), t.log.incrementLogStartOffset(5)]));
  assert.deepStrictEqual(whileSomeGo.at(-1), expected.at(-1));
  assert.deepStrictEqual(await described(), expected.slice(2));
});

test("a full segment is rolled, with a producer snapshot at the new base offset", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 10; index++) await t.append(buildTestBatch({ values: ["x".repeat(1000)] }));
  const files = await t.files();
  assert.deepStrictEqual(
    files.filter((name) => name.endsWith(".log")),
    ["00000000000000000000.log", "00000000000000000003.log", "00000000000000000006.log", "00000000000000000009.log"],
  );
  assert(files.includes("00000000000000000003.snapshot"));
  assert.strictEqual((await t.values()).length, 10);
});

test("rolling a segment truncates no file to zero, which would make closing the file wait for the disk", async (context) => {
  const t = await TestLog.open();
  const probe = t.world.files.openNow("/data/t-0/probe", "create");
  const cuts = context.mock.method(Object.getPrototypeOf(probe), "truncateNow").mock;
  for (let index = 0; index < 10; index++) await t.append(buildTestBatch({ values: ["x".repeat(1000)] }));
  assert((await t.files()).includes("00000000000000000009.snapshot"));
  probe.truncateNow(0);
  // A checkpoint's temporary file is synced before it is closed.
  const paths: string[] = cuts.calls.map((call: { this: unknown }) => (call.this as typeof probe).path);
  assert.deepStrictEqual(
    paths.filter((path) => !path.endsWith(".tmp")),
    [probe.path],
  );
});

test("a producer snapshot completely replaces a longer file with the same name", async () => {
  const t = await TestLog.open();
  const path = "/data/t-0/00000000000000000003.snapshot";
  t.world.files.openNow(path, "create").writeNow([Buffer.alloc(10_000, "?")], 0);
  for (let index = 0; index < 4; index++) await t.append(buildTestBatch({ values: ["x".repeat(1000)] }));
  assert.strictEqual(decodeProducerSnapshot(t.world.files.readWholeNow(path))?.length, 0);
});

test("a segment is rolled when its first record is older than segment.ms", async () => {
  const t = await TestLog.open({
    config: { ...smallTestLogConfig, segmentMs: 500, messageTimestampAfterMaxMs: Infinity },
  });
  for (const timestamp of [1000, 1400, 1600, 1700]) await t.append(buildTestBatch({ values: ["v"], timestamp }));
  const logs = (await t.files()).filter((name) => name.endsWith(".log"));
  assert.deepStrictEqual(logs, ["00000000000000000000.log", "00000000000000000002.log"]);
});

test("a segment is rolled when an index is full", async () => {
  const t = await TestLog.open({ config: { ...smallTestLogConfig, segmentBytes: 1 << 20, segmentIndexBytes: 36 } });
  for (let index = 0; index < 20; index++) {
    await t.append(buildTestBatch({ values: ["x".repeat(300)], timestamp: 1000 + index }));
  }
  assert((await t.files()).filter((name) => name.endsWith(".log")).length > 3);
  assert.strictEqual((await t.values()).length, 20);
});

test("no index exceeds its maximum size, and no segment is rolled long before its index is full", async () => {
  const options = fc.record({
    segmentIndexBytes: fc.integer({ min: 24, max: 120 }),
    indexIntervalBytes: fc.integer({ min: 0, max: 1000 }),
    /** The sizes of the appends in each turn. */
    turns: fc.array(fc.array(fc.integer({ min: 1, max: 700 }), { minLength: 1, maxLength: 6 }), {
      maxLength: 25,
      size: "max",
    }),
  });
  await fc.assert(
    fc.property(options, async ({ segmentIndexBytes, indexIntervalBytes, turns }) => {
      const t = await TestLog.open({
        config: { ...smallTestLogConfig, segmentBytes: 1 << 20, segmentIndexBytes, indexIntervalBytes },
      });
      let timestamp = 1000;
      for (const sizes of turns) {
        const batches = sizes.map((size) => buildTestBatch({ values: ["x".repeat(size)], timestamp: timestamp++ }));
        await t.settle(Promise.all(batches.map((batch) => t.start(batch))));
      }
      const names = (await t.files()).filter((name) => name.endsWith(".log"));
      await t.settle(t.log.close());
      const room = Math.floor(segmentIndexBytes / 12);
      const size = (name: string): number => t.world.files.readWholeNow(`/data/t-0/${name}`)?.length ?? 0;
      for (const [at, name] of names.entries()) {
        // When a segment is finished, its largest timestamp gets an entry.
        assert(size(name.replace(".log", ".timeindex")) / 12 <= room + 1);
        assert(size(name.replace(".log", ".index")) / 8 <= Math.floor(segmentIndexBytes / 8));
        // Each of the up to six appends of a turn may add an entry.
        if (at + 1 < names.length) assert(size(name) > (room - 1 - 6) * indexIntervalBytes, "it ended early");
      }
    }),
    { numRuns: 60 },
  );
});

test("a log read returns whole batches within bytesMax, and a larger first batch only with minOneBatch", async () => {
  const t = await TestLog.open();
  const sizes: number[] = [];
  for (const value of ["a", "b", "c"]) {
    const batch = buildTestBatch({ values: [value.repeat(100)] });
    sizes.push(batch.length);
    await t.append(batch);
  }
  const [size = 0] = sizes;
  for (const tail of [8 * 1024 * 1024, 0]) {
    await t.restart({ tailCacheBytesMax: tail });
    const two = await t.read({ offset: 0, bytesMax: size * 2 + 10 });
    assert.strictEqual(two.sizeInBytes, size * 2);
    two.release();
    const one = await t.read({ offset: 0, bytesMax: 1 });
    assert.strictEqual(one.sizeInBytes, size);
    one.release();
    const none = await t.read({ offset: 0, bytesMax: 1, minOneBatch: false });
    assert.strictEqual(none.sizeInBytes, 0);
  }
});

/** Returns how many of the log's equal batches a read with this limit returns, and why there are no more. */
async function cutShort(t: TestLog, offset: number, room: number, rest: { upTo?: number; minOneBatch?: boolean } = {}) {
  const size = buildTestBatch({ values: ["x".repeat(1000)] }).length;
  const result = await t.read({ offset, bytesMax: room * size, ...rest });
  result.release();
  return [result.sizeInBytes / size, result.cutShort];
}

test("a log read reports whether its byte limit or the end of a segment ended the read early", async () => {
  const t = await TestLog.open();
  // Three batches per segment; the last ones are cached for readers at the end of the log.
  for (let index = 0; index < 6; index++) {
    if (index === 3) await t.read({ offset: 3 });
    await t.append(buildTestBatch({ values: ["x".repeat(1000)] }));
  }
  for (const where of ["memory", "disk"]) {
    if (where === "disk") await t.restart({ tailCacheBytesMax: 0 });
    assert.deepStrictEqual(await cutShort(t, 3, 9), [3, undefined], where);
    assert.deepStrictEqual(await cutShort(t, 3, 2), [2, "size"], where);
    assert.deepStrictEqual(await cutShort(t, 3, 9, { upTo: 4 }), [1, undefined], where);
    assert.deepStrictEqual(await cutShort(t, 3, 1, { upTo: 4 }), [1, undefined], where);
    assert.deepStrictEqual(await cutShort(t, 3, 0, { minOneBatch: false }), [0, "size"], where);
  }
  assert.deepStrictEqual(await cutShort(t, 0, 9), [3, "segment"]);
  assert.deepStrictEqual(await cutShort(t, 0, 2), [2, "segment"]);
  assert.deepStrictEqual(await cutShort(t, 0, 9, { upTo: 3 }), [3, undefined]);
  assert.deepStrictEqual(await cutShort(t, 0, 0, { minOneBatch: false }), [0, "segment"]);
});

test("a log read returns no records at or above the requested end offset", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["a"] }));
  await t.append(buildTestBatch({ values: ["b", "c"] }));
  for (const tail of [8 * 1024 * 1024, 0]) {
    await t.restart({ tailCacheBytesMax: tail });
    const below = await t.read({ offset: 0, upTo: 2 });
    assert.strictEqual(recordBatch.lastOffset(below.parts[0] ?? Buffer.alloc(0), 0), 0);
    assert.strictEqual(below.parts.length, 1);
    below.release();
    const at = await t.read({ offset: 1, upTo: 1 });
    assert.deepStrictEqual([at.error, at.sizeInBytes], [0, 0]);
  }
});

test("a read outside the log is out of range, and a read at the log end offset is empty", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["a"] }));
  assert.strictEqual((await t.read({ offset: 2 })).error, errorCode.OFFSET_OUT_OF_RANGE);
  assert.strictEqual((await t.read({ offset: -1 })).error, errorCode.OFFSET_OUT_OF_RANGE);
  assert.deepStrictEqual([(await t.read({ offset: 1 })).error, (await t.read({ offset: 1 })).sizeInBytes], [0, 0]);
});

test("a reader's buffers stay valid after their eviction from the tail cache", async () => {
  const t = await TestLog.open({ tailCacheBytesMax: 1000 });
  await t.append(buildTestBatch({ values: ["kept".repeat(50)] }));
  const held = await t.read({ offset: 0 });
  for (let index = 0; index < 5; index++) await t.append(buildTestBatch({ values: ["x".repeat(500)] }));
  assert(held.parts[0]?.includes("keptkept"));
  held.release();
});

test("the log copies a small batch instead of retaining the large request buffer that contains it", async () => {
  const t = await TestLog.open();
  await t.settle(t.start(buildTestBatch({ values: ["a"] }), { frameBytes: 100_000 }));
  assert(t.pool.bytesHeld < 200_000);
  const [value] = await t.values();
  assert.strictEqual(value, "0:a");
  await t.restart();
});

test("a failed log write fails all queued appends, and the partition's later appends and reads", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["a"] }));
  t.simulation.files("disk").failNext("write");
  const results = [t.start(buildTestBatch({ values: ["b"] })), t.start(buildTestBatch({ values: ["c"] }))];
  for (const result of await t.settle(Promise.all(results))) {
    assert.strictEqual(result.error, errorCode.KAFKA_STORAGE_ERROR);
  }
  assert.strictEqual((await t.append(buildTestBatch({ values: ["d"] }))).error, errorCode.KAFKA_STORAGE_ERROR);
  assert.strictEqual((await t.read({ offset: 0 })).error, errorCode.KAFKA_STORAGE_ERROR);
  await t.restart();
  const [acknowledged] = await t.values();
  assert.strictEqual(acknowledged, "0:a", "what was not acknowledged may be there or not, what was is");
});

test("a full disk rejects appends until there is space, and leaves no partial batch", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["a"] }));
  const full = t.simulation.files("disk").fail({ operations: ["write"], code: "ENOSPC" });
  assert.strictEqual((await t.append(buildTestBatch({ values: ["b"] }))).error, errorCode.KAFKA_STORAGE_ERROR);
  assert.deepStrictEqual(await t.values(), ["0:a"]);
  full.remove();
  assert.strictEqual((await t.append(buildTestBatch({ values: ["c"] }))).baseOffset, 1);
  await t.restart();
  assert.deepStrictEqual(await t.values(), ["0:a", "1:c"]);
});

test("a duplicate of any of a producer's last five batches returns its original offset", async () => {
  const t = await TestLog.open();
  const send = (baseSequence: number) =>
    t.append(buildTestBatch({ values: ["v"], producerId: 7, producerEpoch: 0, baseSequence }));
  for (let sequence = 0; sequence < 6; sequence++) assert.strictEqual((await send(sequence)).baseOffset, sequence);
  assert.strictEqual((await send(5)).baseOffset, 5);
  assert.strictEqual((await send(1)).baseOffset, 1);
  assert.strictEqual((await send(0)).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  assert.strictEqual((await send(7)).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  assert.strictEqual(t.log.logEndOffset, 6);
  await t.restart();
  assert.strictEqual((await send(5)).baseOffset, 5, "the newest batch is remembered across a stop");
  assert.strictEqual((await send(6)).baseOffset, 6);
});

test("a batch's sequence number is checked against the producer's batches that are still queued for writing", async () => {
  const t = await TestLog.open();
  const send = (baseSequence: number) =>
    t.start(buildTestBatch({ values: ["v"], producerId: 7, producerEpoch: 0, baseSequence }));
  const results = await t.settle(Promise.all([send(0), send(1), send(1), send(3), send(2)]));
  assert.deepStrictEqual(
    results.map((result) => [result.error, result.baseOffset]),
    [
      [0, 0],
      [0, 1],
      [0, 1],
      [errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, -1],
      [0, 2],
    ],
  );
});

test("after a failed write, the producer can retry the batches that were queued", async () => {
  const t = await TestLog.open();
  const send = (baseSequence: number) =>
    t.start(buildTestBatch({ values: ["v"], producerId: 7, producerEpoch: 0, baseSequence }));
  await t.settle(send(0));
  t.simulation.files("disk").fail({ operations: ["write"], code: "ENOSPC", under: "/data/t-0/0", times: 1 });
  for (const { error } of await t.settle(Promise.all([send(1), send(2), send(2)]))) {
    assert.strictEqual(error, errorCode.KAFKA_STORAGE_ERROR);
  }
  assert.deepStrictEqual(
    (await t.settle(Promise.all([send(1), send(2)]))).map((result) => result.baseOffset),
    [1, 2],
  );
});

test("an older producer epoch is fenced, and a newer epoch starts at sequence 0", async () => {
  const t = await TestLog.open();
  const send = (producerEpoch: number, baseSequence: number) =>
    t.append(buildTestBatch({ values: ["v"], producerId: 7, producerEpoch, baseSequence }));
  await send(1, 0);
  assert.strictEqual((await send(0, 1)).error, errorCode.INVALID_PRODUCER_EPOCH);
  assert.strictEqual((await send(2, 1)).error, errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
  assert.strictEqual((await send(2, 0)).error, 0);
});

test("producer sequences wrap to 0 after 2^31-1", async () => {
  const t = await TestLog.open();
  const send = (baseSequence: number) =>
    t.append(buildTestBatch({ values: ["v", "w"], producerId: 7, producerEpoch: 0, baseSequence }));
  assert.strictEqual((await send(2 ** 31 - 3)).error, 0);
  assert.strictEqual((await send(2 ** 31 - 1)).error, 0);
  assert.strictEqual((await send(1)).error, 0);
  assert.strictEqual((await send(2 ** 31 - 1)).baseOffset, 2, "found again although it wraps");
});

test("replicated batches keep their offsets and leader epochs, which must increase", async () => {
  const t = await TestLog.open();
  const batches = Buffer.concat([
    buildTestBatch({ values: ["a", "b"], baseOffset: 10, partitionLeaderEpoch: 3 }),
    buildTestBatch({ values: ["c"], baseOffset: 15, partitionLeaderEpoch: 4 }),
  ]);
  const result = await t.appendAtOffsets(batches);
  assert.deepStrictEqual([result.error, result.baseOffset, result.lastOffset], [0, 10, 15]);
  assert.strictEqual(t.log.logEndOffset, 16);
  assert.strictEqual(t.log.latestEpoch, 4);
  assert.deepStrictEqual(t.log.endOffsetForEpoch(3), { epoch: 3, endOffset: 15 });
  assert.strictEqual((await t.appendAtOffsets(batches)).error, errorCode.INVALID_RECORD);
  const torn = buildTestBatch({ values: ["d"], baseOffset: 16 });
  torn.writeUInt8(torn.readUInt8(torn.length - 1) ^ 1, torn.length - 1);
  assert.strictEqual((await t.appendAtOffsets(torn)).error, errorCode.CORRUPT_MESSAGE);
  assert.deepStrictEqual(await t.values(), ["10:a", "11:b", "15:c"]);
});

test("a log read in an offset gap returns the next batch", async () => {
  const t = await TestLog.open({ tailCacheBytesMax: 0 });
  await t.appendAtOffsets(buildTestBatch({ values: ["a"], baseOffset: 0 }));
  await t.appendAtOffsets(buildTestBatch({ values: ["b"], baseOffset: 100 }));
  assert.deepStrictEqual(await t.values(50), ["100:b"]);
});

test("truncation removes whole batches with their index entries, leader epochs and producer state", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 12; index++) {
    const producer = { producerId: 7, producerEpoch: 0, baseSequence: index };
    await t.append(buildTestBatch({ values: ["x".repeat(800)], ...producer }), { leaderEpoch: index < 6 ? 1 : 2 });
  }
  await t.settle(t.log.truncateTo(5));
  assert.strictEqual(t.log.logEndOffset, 5);
  assert.strictEqual(t.log.latestEpoch, 1);
  assert.strictEqual((await t.values()).length, 5);
  const next = await t.append(buildTestBatch({ values: ["y"], producerId: 7, producerEpoch: 0, baseSequence: 5 }), {
    leaderEpoch: 1,
  });
  assert.strictEqual(next.baseOffset, 5);
  await t.restart();
  assert.strictEqual((await t.values()).at(-1), "5:y");
  assert.strictEqual(
    (await t.files()).some((name) => name.endsWith(".deleted")),
    false,
  );
});

test("a log read that overlaps a truncation does not corrupt later reads", async () => {
  const t = await TestLog.open({ tailCacheBytesMax: 0 });
  for (let index = 0; index < 6; index++) await t.append(buildTestBatch({ values: ["old"] }));
  let isCut = false;
  const cut = t.log.truncateTo(2).then(() => {
    isCut = true;
  });
  const readOn = (): void => {
    if (isCut) return;
    const request = { offset: 3, bytesMax: 1, minOneBatch: true, upTo: Number.MAX_SAFE_INTEGER };
    t.log.read(request, (result) => result.release());
    t.world.clock.setTimer(0.01, readOn);
  };
  readOn();
  await t.settle(cut);
  for (let index = 0; index < 4; index++) await t.append(buildTestBatch({ values: ["new".repeat(10 * index)] }));
  const { error, parts } = await t.read({ offset: 4 });
  assert.deepStrictEqual([error, parts[0]?.includes("newnew")], [0, true]);
});

test("a log can be fully truncated and restarted at any offset", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 8; index++) await t.append(buildTestBatch({ values: ["x".repeat(800)] }));
  await t.settle(t.log.truncateFullyAndStartAt(1000));
  assert.deepStrictEqual([t.log.logStartOffset, t.log.logEndOffset, t.log.highWatermark], [1000, 1000, 1000]);
  assert.strictEqual((await t.append(buildTestBatch({ values: ["a"] }))).baseOffset, 1000);
  await t.restart();
  assert.deepStrictEqual(await t.values(), ["1000:a"]);
});

test("log readers are notified after a new log start offset, a truncation or a failure has taken effect", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 8; index++) await t.append(buildTestBatch({ values: ["x".repeat(800)] }));
  t.log.updateHighWatermark(8);
  const reported: [start: number, end: number, code: string | undefined][] = [];
  t.log.onOtherChange = () => reported.push([t.log.logStartOffset, t.log.logEndOffset, t.log.failure?.code]);
  await t.settle(t.log.incrementLogStartOffset(2));
  await t.settle(t.log.truncateTo(5));
  await t.settle(t.log.truncateFullyAndStartAt(9));
  t.simulation.files("disk").fail({ operations: ["write"], code: "EIO" });
  await t.append(buildTestBatch({ values: ["a"] }));
  assert.deepStrictEqual(reported, [
    [2, 8, undefined],
    [2, 5, undefined],
    [9, 9, undefined],
    [9, 9, "EIO"],
  ]);
});

test("segments below a raised log start offset are removed, and their files are deleted after the file deletion delay", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 12; index++) await t.append(buildTestBatch({ values: ["x".repeat(800)] }));
  t.log.updateHighWatermark(12);
  await t.settle(t.log.incrementLogStartOffset(6));
  assert.strictEqual(t.log.logStartOffset, 6);
  assert.strictEqual((await t.read({ offset: 5 })).error, errorCode.OFFSET_OUT_OF_RANGE);
  assert.strictEqual((await t.values()).length, 6);
  assert((await t.files()).includes("00000000000000000000.log.deleted"));
  await t.simulation.run({ eventsMax: 1000, forMs: 2000 });
  assert.strictEqual(
    (await t.files()).some((name) => name.endsWith(".deleted")),
    false,
  );
});

test("the log start offset cannot be raised above the high watermark", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["a", "b", "c"] }));
  t.log.updateHighWatermark(2);
  await t.settle(t.log.incrementLogStartOffset(3));
  assert.strictEqual(t.log.logStartOffset, 2);
});

test("offsets are found by timestamp and by maximum timestamp, in compressed batches and across segments", async () => {
  const t = await TestLog.open();
  for (let index = 0; index < 12; index++) {
    const values = ["x".repeat(600), "y".repeat(200)];
    await t.append(
      buildTestBatch({
        values,
        timestamp: 1000 + index * 10,
        compression: index % 2 === 0 ? compression.GZIP : compression.NONE,
      }),
    );
  }
  const at = async (timestamp: Parameters<TestLog["offsetFor"]>[0]) => {
    const { offset, timestamp: found } = await t.offsetFor(timestamp);
    return [offset, found];
  };
  for (let round = 0; round < 2; round++) {
    assert.deepStrictEqual(await at(0), [0, 1000]);
    assert.deepStrictEqual(await at(1001), [1, 1001]);
    assert.deepStrictEqual(await at(1002), [2, 1010]);
    assert.deepStrictEqual(await at(1111), [23, 1111]);
    assert.deepStrictEqual(await at(1112), [-1, -1]);
    assert.deepStrictEqual(await at("maxTimestamp"), [23, 1111]);
    assert.deepStrictEqual(await at("earliest"), [0, -1]);
    assert.deepStrictEqual(await at("latest"), [24, -1]);
    assert.deepStrictEqual(await at("latestTiered"), [-1, -1]);
    await t.restart();
  }
});

test("with LogAppendTime a batch gets the broker's timestamp and a matching CRC", async () => {
  const t = await TestLog.open({ config: { ...smallTestLogConfig, messageTimestampType: "LogAppendTime" } });
  const result = await t.append(buildTestBatch({ values: ["a"], timestamp: 5 }));
  assert.strictEqual(result.logAppendTimeMs, t.world.clock.nowMs());
  const read = await t.read({ offset: 0 });
  const [part = Buffer.alloc(0)] = read.parts;
  assert.strictEqual(recordBatch.timestampType(part, 0), 1);
  assert.strictEqual(recordBatch.maxTimestamp(part, 0), result.logAppendTimeMs);
  assert(recordBatch.isCrcValid(part, 0));
  read.release();
});

test("the high watermark stays within the log, and the last stable offset waits for open transactions", async () => {
  const t = await TestLog.open();
  await t.append(buildTestBatch({ values: ["a"] }));
  await t.append(
    buildTestBatch({ values: ["t"], producerId: 9, producerEpoch: 0, baseSequence: 0, isTransactional: true }),
  );
  await t.append(buildTestBatch({ values: ["b"] }));
  assert.strictEqual(t.log.updateHighWatermark(100), 3);
  assert.strictEqual(t.log.lastStableOffset, 1);
  await t.append(abortMarker(9, 0), { origin: "coordinator" });
  assert.strictEqual(t.log.lastStableOffset, 1, "the marker is not below the high watermark yet");
  t.log.updateHighWatermark(4);
  assert.strictEqual(t.log.lastStableOffset, 4);
  for (let round = 0; round < 3; round++) {
    const read = await t.read({ offset: 0, includeAborted: true });
    assert.deepStrictEqual(read.abortedTransactions, [{ producerId: 9, firstOffset: 1 }]);
    read.release();
    if (round === 0) await t.restart();
    else await t.kill();
  }
});

test("with transaction version 2, a marker with the open transaction's epoch gets INVALID_PRODUCER_EPOCH", async () => {
  const t = await TestLog.open();
  const send = (producerEpoch: number) =>
    t.append(buildTestBatch({ values: ["t"], producerId: 9, producerEpoch, baseSequence: 0, isTransactional: true }));
  const end = async (producerEpoch: number, transactionVersion: number) =>
    (await t.append(abortMarker(9, producerEpoch), { origin: "coordinator", transactionVersion })).error;
  const late = errorCode.INVALID_PRODUCER_EPOCH;
  await send(5);
  assert.deepStrictEqual([await end(5, 2), await end(6, 2), await end(6, 2)], [late, 0, 0]);
  await send(6);
  assert.deepStrictEqual([await end(6, 2), await end(6, 1)], [late, 0]);
});

test("a marker with endsTransactionBelow is refused if its transaction has continued or ended, also in queued batches", async () => {
  const t = await TestLog.open();
  const write = (baseSequence: number) =>
    t.start(buildTestBatch({ values: ["t"], producerId: 9, producerEpoch: 0, baseSequence, isTransactional: true }));
  const end = async (endsTransactionBelow: number) =>
    (await t.append(abortMarker(9, 1), { origin: "coordinator", endsTransactionBelow })).error;
  await t.settle(write(0));
  void write(1);
  const { NONE, INVALID_TXN_STATE } = errorCode;
  assert.deepStrictEqual([await end(1), await end(2), await end(3)], [INVALID_TXN_STATE, NONE, INVALID_TXN_STATE]);
});

test("transaction markers are not compressed with the topic's codec", async () => {
  const t = await TestLog.open({ config: { ...smallTestLogConfig, compressionType: "gzip" } });
  await t.append(
    buildTestBatch({ values: ["t"], producerId: 9, producerEpoch: 0, baseSequence: 0, isTransactional: true }),
  );
  await t.append(abortMarker(9, 0), { origin: "coordinator" });
  const codecs: number[] = [];
  for (const offset of [0, 1]) {
    const read = await t.read({ offset, bytesMax: 1 });
    codecs.push(recordBatch.compression(read.parts[0] ?? Buffer.alloc(0), 0));
    read.release();
  }
  assert.deepStrictEqual(codecs, [compression.GZIP, compression.NONE]);
});

function abortMarker(producerId: number, producerEpoch: number): Buffer {
  const key = Buffer.from([0, 0, 0, 0]);
  const value = Buffer.from([0, 0, 0, 0, 0, 0]);
  const control = { isControl: true, isTransactional: true };
  return buildRecordBatch({ producerId, producerEpoch, ...control, records: [{ timestamp: 2000, key, value }] });
}

for (const isSlow of [false, true]) {
  test(`the append that reaches flush.messages completes after the flush${isSlow ? ", on a slow disk" : ""}`, async () => {
    const t = await TestLog.open({ config: { ...smallTestLogConfig, flushMessages: 3 }, isSlow });
    const results = [["a"], ["b"], ["c"], ["d"]].map((values) => t.start(buildTestBatch({ values })));
    await t.settle(Promise.all(results.slice(0, 3)));
    assert(t.log.recoveryPoint >= 3);
    await t.settle(Promise.all(results));
    await t.append(buildTestBatch({ values: ["e"] }));
    await t.crash();
    assert.deepStrictEqual((await t.values()).slice(0, 4), ["0:a", "1:b", "2:c", "3:d"]);
  });
}

test("a failed flush for flush.messages fails the appends that wait for that flush", async () => {
  const t = await TestLog.open({ config: { ...smallTestLogConfig, flushMessages: 1 } });
  t.simulation.files("disk").failNext("sync");
  assert.strictEqual((await t.append(buildTestBatch({ values: ["a"] }))).error, errorCode.KAFKA_STORAGE_ERROR);
  assert.strictEqual((await t.append(buildTestBatch({ values: ["b"] }))).error, errorCode.KAFKA_STORAGE_ERROR);
});
