/** The transactions that are open in a producer snapshot. */
import { ProducerEntry } from "./producer-entry.ts";
import { decodeProducerSnapshot, encodeProducerSnapshot } from "./producer-snapshot.ts";

/** Returns no entries for a corrupt snapshot. */
export function openTransactionsInSnapshot(snapshot: Buffer): ProducerEntry[] {
  return (decodeProducerSnapshot(snapshot) ?? []).filter(({ transactionFirstOffset }) => transactionFirstOffset >= 0);
}

/** Returns a snapshot without epochs and sequence numbers, which would apply to other producers with the same ids. */
export function encodeOpenTransactionsSnapshot(snapshot: Buffer): Buffer {
  return encodeProducerSnapshot(
    openTransactionsInSnapshot(snapshot).map(({ producerId, transactionFirstOffset, lastTimestamp }) =>
      Object.assign(new ProducerEntry(producerId), { epoch: 0, transactionFirstOffset, lastTimestamp }),
    ),
  );
}
