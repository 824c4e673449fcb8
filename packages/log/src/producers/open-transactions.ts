/** The transactions that are open in a producer snapshot. */
import { ProducerEntry } from "./producer-entry.ts";
import { encodeProducerSnapshot, iterateProducerSnapshot } from "./producer-snapshot.ts";

/** Returns no entries for a corrupt snapshot. */
export function openTransactionsInSnapshot(snapshot: Buffer): ProducerEntry[] {
  const open: ProducerEntry[] = [];
  for (const entry of iterateProducerSnapshot(snapshot) ?? []) if (entry.transactionFirstOffset >= 0) open.push(entry);
  return open;
}

/** Returns a snapshot without epochs and sequence numbers, which would apply to other producers with the same ids. */
export function encodeOpenTransactionsSnapshot(snapshot: Buffer): Buffer {
  return encodeProducerSnapshot(
    openTransactionsInSnapshot(snapshot).map(({ producerId, transactionFirstOffset, lastTimestamp }) =>
      Object.assign(new ProducerEntry(producerId), { epoch: 0, transactionFirstOffset, lastTimestamp }),
    ),
  );
}
