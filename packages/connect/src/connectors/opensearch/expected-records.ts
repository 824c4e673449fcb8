/**
 * A record is skipped as repeated if its document has the version of a later record. If that record then does not write
 * the document, the version was not its offset, and the skipped record is missing.
 */
import type { SinkRecord } from "../../connector/index.ts";

type Partition = Pick<SinkRecord, "originalTopic" | "partition">;

/** Further documents of a partition are not checked. So many are skipped when a whole topic is read again. */
const documentsMax = 50_000;

export const partitionNameOf = ({ originalTopic, partition }: Partition): string => `${originalTopic}-${partition}`;

export class ExpectedRecords {
  /** The offsets, by partition and then by the name of the document. */
  readonly #offsets = new Map<string, Map<string, number>>();

  expect(partition: Partition, name: string, offset: number): void {
    const offsets = this.#offsets.get(partitionNameOf(partition)) ?? new Map<string, number>();
    this.#offsets.set(partitionNameOf(partition), offsets);
    if (offsets.size < documentsMax) offsets.set(name, offset);
  }

  /** Without a name, nothing of the partition is expected any more. */
  forget(partition: Partition, name?: string): void {
    if (name === undefined) this.#offsets.delete(partitionNameOf(partition));
    else this.#offsets.get(partitionNameOf(partition))?.delete(name);
  }

  /** Returns the documents whose records were expected up to the last of these records, and have not come. */
  takeMissing(records: readonly SinkRecord[]): string[] {
    const missing: string[] = [];
    for (const [partition, last] of new Map(records.map((record) => [partitionNameOf(record), record.offset]))) {
      const offsets = this.#offsets.get(partition);
      for (const [name, offset] of offsets ?? []) if (offset <= last && offsets?.delete(name)) missing.push(name);
    }
    return missing;
  }
}
