/**
 * Writes the chosen records to another topic, with their keys and headers, and reports the progress. The order of each
 * partition is kept.
 */
import { KafkaError } from "@samsa/client";
import { Type } from "typebox";
import type { ConsoleContext } from "../context.ts";
import { defineLiveFeed } from "../operation.ts";
import { fetchPartitionIds } from "../records/partitions-of.ts";
import { findSourceWithNextRecord, type RecordWithPartition } from "../records/read-page.ts";
import { openSelectedRecords, recordSelectionSchema } from "../selection/selected-records.ts";
import { produceRecordCopies } from "../selection/write-copies.ts";

/** The limit of a request to the broker. The topic's own limit may be lower. */
const requestBytesMax = 16 * 1024 * 1024;
/** Records that are written together. When the copy is stopped, those on their way still arrive. */
const togetherMax = 500;
const progressMs = 300;

export interface RecordCopyProgress {
  readonly written: number;
  /** The number of offsets that were read, and of all offsets in the range. */
  readonly searched: number;
  readonly total: number;
  readonly isDone: boolean;
}

export const copyRecords = defineLiveFeed({
  access: "write",
  input: Type.Object({
    ...recordSelectionSchema,
    to: Type.String(),
    /** By default the key determines the partition, as in Kafka's producers. */
    keepsPartition: Type.Optional(Type.Boolean()),
    /** By default a copy has the time at which it is written. */
    keepsTime: Type.Optional(Type.Boolean()),
  }),
  async run(
    context,
    { to, keepsPartition = false, keepsTime = false, ...selection },
    push: (state: RecordCopyProgress) => void,
    signal,
  ) {
    // Fails immediately if the topic does not exist; a producer would wait for it.
    const partitions = new Set(await fetchPartitionIds(context, to));
    const missing = keepsPartition ? selection.from.find(({ partition }) => !partitions.has(partition)) : undefined;
    if (missing !== undefined)
      throw new KafkaError(
        "BAD_VALUE",
        `${to} has no partition ${missing.partition}. Let the key choose the partition.`,
      );
    const { sources, total } = await openSelectedRecords(context, selection, signal);
    const begun = sources.reduce((sum, { position }) => sum + position, 0);
    let written = 0;
    const show = (isDone: boolean): void => {
      const searched = sources.reduce((sum, { position }) => sum + position, 0) - begun;
      push({ written, searched, total, isDone });
    };
    const timer = repeat(context, () => show(false));
    const producer = context.kafka.producer({ requestBytesMax });
    const write = async (records: readonly RecordWithPartition[]): Promise<void> => {
      written += await produceRecordCopies(producer, to, records, { keepsPartition, keepsTime, before: written });
    };
    try {
      let together: RecordWithPartition[] = [];
      while (!signal.aborted) {
        const source = await findSourceWithNextRecord(sources, "newer");
        if (source?.head === undefined) break;
        together.push({ partition: source.partition, record: source.head });
        source.take();
        if (together.length < togetherMax) continue;
        await write(together);
        together = [];
      }
      if (!signal.aborted) await write(together);
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      timer.cancel();
      await producer.close();
    }
    show(true);
  },
});

function repeat({ clock }: ConsoleContext, show: () => void): { cancel(): void } {
  const again = (): void => {
    show();
    timer = clock.setTimer(progressMs, again);
  };
  let timer = clock.setTimer(progressMs, again);
  return { cancel: () => timer.cancel() };
}
