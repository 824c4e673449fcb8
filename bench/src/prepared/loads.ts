/** Sends prepared requests, which leave the cores to the broker. */
import assert from "node:assert/strict";
import { recordBatch } from "@samsa/protocol/records";
import { countPartitionRecords, FrameSender, produceFrame } from "../raw-load.ts";

/** By the address of their leader. */
type PartitionsByLeader = ReadonlyMap<string, readonly number[]>;

export type Load = (
  topic: string,
  leaders: PartitionsByLeader,
  durationMs: number,
) => Promise<{ records: number; seconds: number }>;

const connectionsPerNode = 4;
const requestsInFlight = 3;
const silenceMsMax = 120_000;
/** The default `max.request.size` of Java's producer. */
export const requestBytesMax = 1024 * 1024;

/** All batches must have the same number of records. */
export function preparedLoad(batches: readonly Buffer[], batchesPerRequestMax = 25): Load {
  const batchRecords = recordBatch.recordCount(batches[0]!, 0);
  const perRequest = Math.min(batchesPerRequestMax, Math.floor(requestBytesMax / batches[0]!.length));
  return async (topic, leaders, durationMs) => {
    const nodes = Array.from(leaders, ([address, partitions]) => {
      const frames = Array.from(
        { length: Math.ceil(Math.max(partitions.length, batches.length) / perRequest) },
        (_, frame) => {
          const indexes = Array.from({ length: perRequest }, (_, index) => frame * perRequest + index);
          const batchAt = (index: number): Buffer => batches[indexes[index]! % batches.length]!;
          return produceFrame(
            topic,
            indexes.map((index) => partitions[index % partitions.length]!),
            batchAt,
          );
        },
      );
      return { address, partitions, frames };
    });
    const before = await Promise.all(nodes.map((node) => countPartitionRecords(node.address, topic, node.partitions)));
    const startMs = performance.now();
    let records = 0;
    await Promise.all(
      nodes.map(async ({ address, partitions, frames }, node) => {
        const senders = Array.from({ length: connectionsPerNode }, (_, first) =>
          sendUntil(startMs + durationMs, address, (index) => frames[(first + index) % frames.length]!),
        );
        const sent = (await Promise.all(senders)).reduce((sum, requests) => sum + requests) * perRequest * batchRecords;
        assert.equal(
          await countPartitionRecords(address, topic, partitions),
          before[node]! + sent,
          "all records are in the log",
        );
        records += sent;
      }),
    );
    return { records, seconds: (performance.now() - startMs) / 1000 };
  };
}

/** Returns the number of requests. */
async function sendUntil(endMs: number, address: string, frameAt: (index: number) => Buffer): Promise<number> {
  const sender = await FrameSender.open(address);
  let sent = 0;
  let done = 0;
  await new Promise<void>((resolve, reject) => {
    sender.socket.once("close", () => reject(new Error(`${address} has closed the connection`)));
    sender.socket.setTimeout(silenceMsMax, () => reject(new Error(`${address} does not respond`)));
    sender.onResponse = () => {
      if (performance.now() < endMs) sender.socket.write(frameAt(sent++));
      if (++done === sent) resolve();
    };
    while (sent < requestsInFlight) sender.socket.write(frameAt(sent++));
  });
  sender.socket.destroy();
  return sent;
}
