/**
 * Reads one complete record by its position. Records of aborted transactions are found too, since they are in the log.
 */
import type { RawRecord } from "@samsa/client/internals";
import type { ConsoleContext } from "../context.ts";
import { RandomAccessReader } from "./random-access-reader.ts";

export interface RecordLocation {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** Returns undefined if the record does not exist, or no longer exists. */
export async function findRecord(
  context: ConsoleContext,
  { topic, partition, offset }: RecordLocation,
): Promise<RawRecord | undefined> {
  const reader = new RandomAccessReader(context, { topic, isolation: "read_uncommitted" });
  const { start = 0, end = 0 } = (await reader.bounds([partition])).get(partition) ?? {};
  if (offset < start || offset >= end) return undefined;
  // The broker returns at least one whole batch, however small the limit.
  const reading = await reader.read(partition, offset, 1);
  const first = reading?.records.take()[0];
  return first?.offset === offset ? first : undefined;
}
