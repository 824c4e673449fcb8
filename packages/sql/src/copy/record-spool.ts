/** The records of a large load, until their commit. */
import type { RecordToInsert } from "../writes/insert-values.ts";
import { Spool } from "./spool.ts";

export interface SpooledRecord<Bytes extends Uint8Array = Buffer> extends Pick<RecordToInsert, "timestamp"> {
  /** Of the input. */
  readonly line: number;
  readonly key: Bytes | null;
  readonly value: Bytes | null;
}

/** The line and the timestamp as doubles, and the lengths of the key and the value. -1 stands for none. */
const headBytes = 24;

export class RecordSpool extends Spool {
  count = 0;

  async add(records: readonly SpooledRecord<Uint8Array>[]): Promise<void> {
    const sizes = records.map(({ key, value }) => headBytes + (key?.length ?? 0) + (value?.length ?? 0));
    const bytes = Buffer.allocUnsafe(sizes.reduce((sum, size) => sum + size, 0));
    let at = 0;
    for (const { line, timestamp = Number.NaN, key, value } of records) {
      at = bytes.writeDoubleLE(timestamp, bytes.writeDoubleLE(line, at));
      for (const part of [key, value]) {
        at = bytes.writeInt32LE(part?.length ?? -1, at);
        if (part !== null) bytes.set(part, at);
        at += part?.length ?? 0;
      }
    }
    this.count += records.length;
    await this.append(bytes);
  }

  async *batches(): AsyncGenerator<SpooledRecord[], void, undefined> {
    for await (const block of this.blocks()) {
      const records: SpooledRecord[] = [];
      let at = 0;
      const readPart = (): Buffer | null => {
        const length = block.readInt32LE(at);
        at += 4 + Math.max(length, 0);
        return length === -1 ? null : block.subarray(at - length, at);
      };
      while (at < block.length) {
        const [line, timestamp] = [block.readDoubleLE(at), block.readDoubleLE(at + 8)];
        at += 16;
        records.push({
          line,
          timestamp: Number.isNaN(timestamp) ? undefined : timestamp,
          key: readPart(),
          value: readPart(),
        });
      }
      yield records;
    }
  }
}
