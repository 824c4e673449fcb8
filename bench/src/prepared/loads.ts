/** Sends prepared requests with `clients/replay`, which leaves the cores to the brokers. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "@samsa/interop-tests/processes";
import { recordBatch } from "@samsa/protocol/records";
import { countPartitionRecords, produceFrame } from "../raw-load.ts";

/** By the address of their leader. */
export type PartitionsByLeader = ReadonlyMap<string, readonly number[]>;

export type Load = (
  topic: string,
  leaders: PartitionsByLeader,
  durationMs: number,
) => Promise<{ records: number; seconds: number }>;

/** Each has a connection to every broker. */
const producers = 4;
const requestsInFlight = 3;
const lateMsMax = 180_000;
/** The default `max.request.size` of Java's producer. */
export const requestBytesMax = 1024 * 1024;

let replayProgram: Promise<string> | undefined;

async function buildReplayProgram(): Promise<string> {
  const program = join(tmpdir(), "replay");
  await run("go", ["build", "-o", program, join(import.meta.dirname, "../../clients/replay/main.go")]);
  return program;
}

/**
 * All batches must have the same number of records. `batchesPerTurn`: how many a producer has ready at a time. They are
 * divided among the leaders, so with more brokers the requests are smaller.
 */
export function preparedLoad(batches: readonly Buffer[], batchesPerTurn = 25): Load {
  const batchRecords = recordBatch.recordCount(batches[0]!, 0);
  return async (topic, leaders, durationMs) => {
    replayProgram ??= buildReplayProgram();
    const program = await replayProgram;
    const fitting = Math.floor(requestBytesMax / batches[0]!.length);
    const perRequest = Math.min(Math.ceil(batchesPerTurn / leaders.size), fitting);
    const brokers = Array.from(leaders, ([address, partitions], index) => {
      const file = join(tmpdir(), `frames-${index}`);
      writeFileSync(file, Buffer.concat(framesOf(topic, partitions, batches, perRequest)));
      return `${address}=${file}`;
    });
    const countRecords = () =>
      Promise.all(Array.from(leaders, ([address, led]) => countPartitionRecords(address, topic, led)));
    const before = await countRecords();
    const args = [Math.round(durationMs), producers, requestsInFlight, ...brokers].map(String);
    const { stdout } = await run(program, args, { timeoutMs: durationMs + lateMsMax });
    const { requests, seconds }: { requests: number[]; seconds: number } = JSON.parse(stdout.toString());
    const sent = requests.map((count) => count * perRequest * batchRecords);
    const stored = (await countRecords()).map((count, index) => count - before[index]!);
    assert.deepEqual(stored, sent, "all records are in the log");
    return { records: sent.reduce((sum, count) => sum + count), seconds };
  };
}

/** Enough requests for each partition and each batch to occur. */
function framesOf(
  topic: string,
  partitions: readonly number[],
  batches: readonly Buffer[],
  perRequest: number,
): Buffer[] {
  const length = Math.ceil(Math.max(partitions.length, batches.length) / perRequest);
  return Array.from({ length }, (_, frame) => {
    const indexes = Array.from({ length: perRequest }, (_, index) => frame * perRequest + index);
    const batchAt = (index: number): Buffer => batches[indexes[index]! % batches.length]!;
    return produceFrame(
      topic,
      indexes.map((index) => partitions[index % partitions.length]!),
      batchAt,
    );
  });
}
