/** Sends prepared requests with `clients/replay`, which leaves the cores to the brokers. */
import assert from "node:assert/strict";
import { globSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "@samsa/interop-tests/processes";
import { recordBatch } from "@samsa/protocol/records";
import { countRecords, type Leader } from "../peers/leaders.ts";
import { produceFrame } from "../raw-load.ts";

export interface Transfer {
  readonly records: number;
  readonly seconds: number;
}

export type Load = (topic: string, leaders: readonly Leader[], durationMs: number) => Promise<Transfer>;

/** Each has a connection to every broker. */
const producers = 4;
const requestsInFlight = 3;
const lateMsMax = 180_000;
/** The default `max.request.size` of Java's producer. */
export const requestBytesMax = 1024 * 1024;

let replayProgram: Promise<string> | undefined;

async function buildReplayProgram(): Promise<string> {
  const program = join(tmpdir(), "replay");
  await run("go", ["build", "-o", program, ...globSync(join(import.meta.dirname, "../../clients/replay/*.go"))]);
  return program;
}

/** `plan` has the fields of the program's type `plan`. */
async function replay(
  leaders: readonly Leader[],
  durationMs: number,
  plan: object,
): Promise<{ requests: number[]; readRecords: number; seconds: number }> {
  replayProgram ??= buildReplayProgram();
  const whole = { ...plan, milliseconds: Math.round(durationMs), authority: leaders[0]!.listener.authority };
  const { stdout } = await run(await replayProgram, [JSON.stringify(whole)], { timeoutMs: durationMs + lateMsMax });
  return JSON.parse(stdout.toString());
}

/**
 * All batches must have the same number of records. `batchesPerTurn`: how many a producer has ready at a time. They are
 * divided among the leaders, so with more brokers the requests are smaller. With consumers the topic must be empty, and
 * the load ends when each consumer has all records.
 */
export function preparedLoad(batches: readonly Buffer[], { batchesPerTurn = 25, consumers = 0 } = {}): Load {
  const batchRecords = recordBatch.recordCount(batches[0]!, 0);
  return async (topic, leaders, durationMs) => {
    const fitting = Math.floor(requestBytesMax / batches[0]!.length);
    const perRequest = Math.min(Math.ceil(batchesPerTurn / leaders.length), fitting);
    const brokers = leaders.map(({ listener: { address }, partitions }, index) => {
      const frames = join(tmpdir(), `frames-${index}`);
      writeFileSync(frames, Buffer.concat(framesOf(topic, partitions, batches, perRequest)));
      return { address, frames, partitions };
    });
    const before = await countRecords(topic, leaders);
    const requestRecords = perRequest * batchRecords;
    const plan = { topic, brokers, producers, inFlight: requestsInFlight, consumers, requestRecords };
    const { requests, readRecords, seconds } = await replay(leaders, durationMs, plan);
    const sent = requests.map((count) => count * requestRecords);
    const stored = (await countRecords(topic, leaders)).map((count, index) => count - before[index]!);
    assert.deepEqual(stored, sent, "all records are in the log");
    const records = sent.reduce((sum, count) => sum + count);
    assert.equal(readRecords, consumers > 0 ? records : 0, "each consumer has read all records");
    return { records, seconds };
  };
}

/** Each consumer reads the whole topic again and again. The result has the records of one consumer. */
export function backlogLoad(consumers: number): Load {
  return async (topic, leaders, durationMs) => {
    const backlogs = await countRecords(topic, leaders);
    const brokers = leaders.map(({ listener: { address }, partitions }, index) => ({
      address,
      partitions,
      backlog: backlogs[index],
    }));
    const { readRecords, seconds } = await replay(leaders, durationMs, { topic, brokers, consumers });
    return { records: readRecords, seconds };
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
