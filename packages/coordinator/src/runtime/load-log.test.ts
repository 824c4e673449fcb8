/** Loads of coordinators: what they skip, what they cost, and how they share the event loop. */
import assert from "node:assert";
import { test } from "node:test";
import { type Clock, foregroundSliceMs, TimeSlice } from "@samsa/env";
import { assertGrowth, createSimulation, SeededPrng } from "@samsa/env/simulated";
import { zeroUuid } from "@samsa/protocol";
import { buildControlBatch, buildRecordBatch, compression } from "@samsa/protocol/records";
import { type GroupRecord, groupRecordSerde } from "../groups/group-record.ts";
import { CommittedOffsets } from "../offsets/committed-offsets.ts";
import { newTransaction } from "../transactions/transaction.ts";
import { transactionRecordSerde, transactionToRecord } from "../transactions/transaction-record.ts";
import type { CoordinatorState, ProducerIdAndEpoch } from "./coordinator-state.ts";
import { replayCoordinatorLog } from "./load-log.ts";
import type { RecordSerde } from "./record-serde.ts";
import { MemoryCoordinatorLog } from "./test-bed.ts";

const ignoring = { replay() {}, endTransaction() {}, loaded() {}, metadataChanged() {} };
const emptyLog = (): MemoryCoordinatorLog => new MemoryCoordinatorLog(queueMicrotask);

function commit(partition: number, offset: number | null): GroupRecord {
  const rest = { leaderEpoch: -1, metadata: "", commitTimestamp: 0, expireTimestamp: -1, topicId: zeroUuid };
  const value = offset === null ? null : { offset, ...rest };
  return { type: "OffsetCommit", key: { group: "billing", topic: "orders", partition }, value };
}

function batchOf<Record>(
  serde: RecordSerde<Record>,
  records: readonly Record[],
  { producer, isCompressed }: { producer?: ProducerIdAndEpoch | undefined; isCompressed?: boolean } = {},
): Buffer {
  return buildRecordBatch({
    records: records.map((record) => ({ timestamp: 0, ...serde.encode(record) })),
    compression: isCompressed ? compression.LZ4 : compression.NONE,
    ...(producer && { ...producer, baseSequence: 0, isTransactional: true }),
  });
}

function markerOf(producer: ProducerIdAndEpoch, isCommitted: boolean): Buffer {
  const records = [{ type: isCommitted ? "COMMIT" : "ABORT", message: { coordinatorEpoch: 0 } }] as const;
  return buildControlBatch({ records, timestamp: 0, isTransactional: true, ...producer });
}

async function load<Record>(
  log: MemoryCoordinatorLog,
  serde: RecordSerde<Record>,
  state: CoordinatorState<Record>,
): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const slices = new TimeSlice(simulation.world("broker").clock, foregroundSliceMs);
  const loading = replayCoordinatorLog(log, state, { serde, slices, isOver: () => false });
  assert.equal(await simulation.settle(loading, { eventsMax: 1000 }), log.endOffset);
}

async function countDecoded<Record>(
  log: MemoryCoordinatorLog,
  serde: RecordSerde<Record>,
): Promise<{ decoded: number }> {
  let decoded = 0;
  await load(log, serde, { ...ignoring, replay: () => void decoded++ });
  return { decoded };
}

test("a load that skips replaced commits has the offsets of a full replay, with tombstones and transactions", async () => {
  const offsetsAfter = async (log: MemoryCoordinatorLog, serde: RecordSerde<GroupRecord>): Promise<unknown> => {
    const offsets = new CommittedOffsets();
    await load(log, serde, {
      ...ignoring,
      replay: (record, context) => record.type === "OffsetCommit" && offsets.replay(record.key, record.value, context),
      endTransaction: (producer, isCommitted) => offsets.endTransaction(producer, isCommitted),
    });
    const pending = new Set(offsets.pendingOf("billing").map((table) => table.ofGroup("billing")));
    return { stable: offsets.stable.ofGroup("billing"), pending };
  };
  for (let seed = 0; seed < 200; seed++) {
    const random = new SeededPrng(seed);
    const log = emptyLog();
    for (let step = 0; step < 16; step++) {
      const producer = random.chance(0.6) ? { producerId: random.integer(2), producerEpoch: 0 } : undefined;
      const records = [0, 1].map((index) => commit(random.integer(3), random.chance(0.1) ? null : 2 * step + index));
      if (producer !== undefined && random.chance(0.4)) log.add(markerOf(producer, random.chance(0.5)));
      else log.add(batchOf(groupRecordSerde, records, { producer, isCompressed: random.chance(0.2) }));
    }
    const full = await offsetsAfter(log, { ...groupRecordSerde, replaceableTypes: [] });
    assert.deepStrictEqual(await offsetsAfter(log, groupRecordSerde), full, `seed ${seed}`);
  }
});

for (const producer of [undefined, { producerId: 7, producerEpoch: 0 }]) {
  test(`a load decodes no more records for ten times the ${producer ? "transactional" : "plain"} commits`, async () => {
    const loadCommits = (count: number): Promise<{ decoded: number }> => {
      const log = emptyLog();
      for (let offset = 0; offset < count; offset++) {
        log.add(batchOf(groupRecordSerde, [commit(0, offset), commit(1, offset)], { producer }));
        if (producer !== undefined) log.add(markerOf(producer, true));
      }
      return countDecoded(log, groupRecordSerde);
    };
    await assertGrowth(20, loadCommits, { decoded: "constant" });
  });
}

test("a load decodes no more records for ten times the transactions of a transactional id", async () => {
  const serde = transactionRecordSerde(() => 2);
  const loadTransactions = (count: number): Promise<{ decoded: number }> => {
    const log = emptyLog();
    for (let producerEpoch = 0; producerEpoch < count; producerEpoch++)
      log.add(batchOf(serde, [transactionToRecord({ ...newTransaction("sink", 7), producerEpoch })]));
    return countDecoded(log, serde);
  };
  await assertGrowth(20, loadTransactions, { decoded: "constant" });
});

test("a turn of the event loop takes no longer for ten times the partitions with ten times the records", async () => {
  const loadPartitions = async (size: number): Promise<{ turnMs: number }> => {
    // Each record takes a millisecond.
    let nowMs = 0;
    const deferred: (() => void)[] = [];
    const clock = { monotonicMs: () => nowMs, defer: (task: () => void) => void deferred.push(task) } as Clock;
    const options = { serde: groupRecordSerde, slices: new TimeSlice(clock, foregroundSliceMs), isOver: () => false };
    const log = emptyLog();
    const records = Array.from({ length: 20 * size }, (_, partition) => commit(partition, 0));
    log.add(batchOf(groupRecordSerde, records));
    for (let index = 0; index < size; index++)
      void replayCoordinatorLog(log, { ...ignoring, replay: () => void nowMs++ }, options);
    let turnMs = 0;
    while (nowMs < size * records.length) {
      const startMs = nowMs;
      for (const task of deferred.splice(0)) task();
      await new Promise(setImmediate);
      turnMs = Math.max(turnMs, nowMs - startMs);
    }
    return { turnMs };
  };
  await assertGrowth(1, loadPartitions, { turnMs: "constant" });
});
