/** Sends any number of records in a transaction, within the producer's memory. */
import type { Delivery, RecordToSend, Transaction } from "@samsa/client";

type Bytes = Uint8Array | null;

export interface RoutedRecord {
  readonly topic: string;
  readonly record: RecordToSend<Bytes, Bytes>;
}

export interface StoredPosition {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** Less than half of the producer's `bufferBytes`, which is what one partition may use. */
const unacknowledgedBytesMax = 8 * 1024 * 1024;
/** The framing of a record in a batch, at most. */
const overheadBytes = 32;

export function recordSizeInBytes({ key, value, headers }: RoutedRecord["record"]): number {
  let bytes = (key?.length ?? 0) + (value?.length ?? 0);
  if (Array.isArray(headers)) for (const header of headers) bytes += header.key.length + (header.value?.length ?? 0);
  return bytes;
}

/** Resolves with the positions of the records when all are acknowledged. */
export async function sendRecords(
  transaction: Transaction<Bytes, Bytes>,
  records: readonly RoutedRecord[],
): Promise<readonly StoredPosition[]> {
  const stored: StoredPosition[] = [];
  let deliveries: Delivery[] = [];
  let bytes = 0;
  for (const [index, { topic, record }] of records.entries()) {
    deliveries.push(transaction.send(topic, record));
    bytes += recordSizeInBytes(record) + overheadBytes;
    if (bytes < unacknowledgedBytesMax && index < records.length - 1) continue;
    // Only the first record of a batch needs a promise. A failure of a later one fails the transaction, too.
    for (const each of deliveries) stored.push(each.acknowledged ?? (await each));
    deliveries = [];
    bytes = 0;
  }
  return stored;
}
