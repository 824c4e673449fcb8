/** Writes tombstones for the keys of a topic, in bounded memory. */
import { typesHeaderName } from "@samsa/values";
import type { TransactionSender } from "../tasks/interceptors.ts";
import type { RoutedRecord } from "../tasks/send-records.ts";
import { keyTextOf, type ReadRecord } from "./topic-keys.ts";

/** With more, the keys get their tombstones before the topic is read further. */
const heldKeyBytesMax = 32 * 1024 * 1024;
const heldKeyOverheadBytes = 100;
const tombstonesPerTransactionMax = 20_000;

export type Header = { readonly key: string; readonly value: Uint8Array | null };

export const headersOf = ({ record }: RoutedRecord): readonly Header[] => (record.headers ?? []) as readonly Header[];

export const typesHeaderIn = (headers: readonly Header[]): Uint8Array | undefined =>
  headers.findLast(({ key }) => key === typesHeaderName)?.value ?? undefined;

/** Deletes the keys whose last record in `batches` is no tombstone. Returns whether there are records without a key. */
export async function deleteKeys(
  topic: string,
  batches: AsyncIterable<readonly ReadRecord[]>,
  send: TransactionSender,
): Promise<boolean> {
  /** A key can be in several partitions after some were added. The values are the header `samsa.types`. */
  const live = new Map<number, Map<string, readonly Header[]>>();
  let headers: readonly Header[] = [];
  let heldBytes = 0;
  let hasKeylessRows = false;
  const flush = async (): Promise<void> => {
    let tombstones: RoutedRecord[] = [];
    for (const [partition, keys] of live)
      for (const [key, headers] of keys) {
        const record = { key: Buffer.from(key, "latin1"), value: null, partition, headers };
        if (tombstones.push({ topic, record }) < tombstonesPerTransactionMax) continue;
        await send(tombstones);
        tombstones = [];
      }
    if (tombstones.length > 0) await send(tombstones);
    live.clear();
    heldBytes = 0;
  };
  for await (const batch of batches) {
    for (const { key, value, partition, headerList } of batch) {
      hasKeylessRows ||= key === null;
      if (key === null) continue;
      const keys = live.getOrInsertComputed(partition, () => new Map<string, readonly Header[]>());
      const types = typesHeaderIn(headerList);
      if (!types) headers = [];
      else if (!headers[0]?.value || Buffer.compare(types, headers[0].value) !== 0)
        headers = [{ key: typesHeaderName, value: Buffer.from(types) }];
      const { size } = keys;
      if (value === null) keys.delete(keyTextOf(key));
      else keys.set(keyTextOf(key), headers);
      heldBytes += (keys.size - size) * (key.length + heldKeyOverheadBytes);
    }
    if (heldBytes > heldKeyBytesMax) await flush();
  }
  await flush();
  return hasKeylessRows;
}
