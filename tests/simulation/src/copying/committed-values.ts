/**
 * The values that a reader of committed records gets from a partition: like every client, it skips the transactions
 * that the broker lists as aborted.
 */
import { decodeControlRecord, findBatchEndPosition, forEachRecord, recordBatch } from "@samsa/protocol/records";
import type { Client } from "../client.ts";
import { copyApis } from "./copy-apis.ts";
import { assertNoError } from "./refused-error.ts";

const readCommitted = 1;
const fetchBytesMax = 1_048_576;

/** Reads the whole partition. Returns undefined while it has an open transaction, which hides later records. */
export async function committedValues(client: Client, topic: string, partition: number): Promise<string[] | undefined> {
  const values: string[] = [];
  for (let position = 0; ;) {
    const next = await client.request(
      copyApis.fetch,
      () => ({
        maxWaitMs: 0,
        minBytes: 0,
        sessionEpoch: -1,
        isolationLevel: readCommitted,
        topics: [{ topic, partitions: [{ partition, fetchOffset: position, partitionMaxBytes: fetchBytesMax }] }],
      }),
      ({ responses }) => {
        const data = responses[0]?.partitions[0];
        assertNoError("Fetch", data?.errorCode);
        if (data?.lastStableOffset !== data?.highWatermark) return undefined;
        const aborted = (data?.abortedTransactions ?? []).map(({ producerId, firstOffset }) => ({
          producerId: Number(producerId),
          firstOffset: Number(firstOffset),
        }));
        return takeCommitted(data?.records ?? Buffer.alloc(0), aborted, values) ?? position;
      },
    );
    if (next === undefined) return undefined;
    if (next === position) return values;
    position = next;
  }
}

interface Aborted {
  readonly producerId: number;
  readonly firstOffset: number;
}

/** Returns the offset after the last batch, or undefined if there is none. */
function takeCommitted(bytes: Buffer, aborted: readonly Aborted[], values: string[]): number | undefined {
  const waiting = aborted.toSorted((a, b) => a.firstOffset - b.firstOffset);
  const open = new Set<number>();
  let end: number | undefined;
  for (let at = 0; at < bytes.length; at = findBatchEndPosition(bytes, at)) {
    const lastOffset = recordBatch.lastOffset(bytes, at);
    const producerId = recordBatch.producerId(bytes, at);
    while (waiting[0] !== undefined && waiting[0].firstOffset <= lastOffset) {
      open.add(waiting[0].producerId);
      waiting.shift();
    }
    const isControl = recordBatch.isControl(bytes, at);
    const isAborted = recordBatch.isTransactional(bytes, at) && open.has(producerId);
    forEachRecord(bytes, at, { decompressedBytesMax: bytes.length }, ({ key, value }) => {
      if (isControl && decodeControlRecord(key, value)?.type === "ABORT") open.delete(producerId);
      else if (!isControl && !isAborted) values.push(value?.toString() ?? "");
    });
    end = lastOffset + 1;
  }
  return end;
}
