/** Dumps `.snapshot` files: the state of a partition's producers at an offset. */
import { computeBaseSequence, decodeProducerSnapshot } from "@samsa/log/inspect";
import { formatOptionalLong } from "./batch-text.ts";
import type { DumpContext } from "./dump-options.ts";

/** Returns false if the snapshot is corrupt. */
export async function dumpProducerSnapshot(path: string, { files, print }: DumpContext): Promise<boolean> {
  const producers = decodeProducerSnapshot(await files.readWhole(path));
  for (const producer of producers ?? []) {
    const first = producer.transactionFirstOffset;
    let line =
      `producerId: ${producer.producerId} producerEpoch: ${producer.epoch} coordinatorEpoch: ${producer.coordinatorEpoch}` +
      ` currentTxnFirstOffset: ${formatOptionalLong(first < 0 ? undefined : first)} lastTimestamp: ${producer.lastTimestamp}`;
    if (producer.lastBatch !== undefined) {
      const { lastSequence, lastOffset, offsetDelta } = producer.lastBatch;
      const firstSequence = computeBaseSequence(lastSequence, offsetDelta);
      line += ` firstSequence: ${firstSequence} lastSequence: ${lastSequence} lastOffset: ${lastOffset} offsetDelta: ${offsetDelta} timestamp: ${producer.lastTimestamp}`;
    }
    print(line);
  }
  return producers !== undefined;
}
