/**
 * Writes offset syncs: one for each run of records whose offsets follow each other in both clusters, so that offsets of
 * groups can be translated exactly.
 */
import type { Producer } from "@samsa/client";
import type { Logger } from "@samsa/env";
import { messageWithCauses } from "../../../connect-error.ts";
import type { SourceRecord } from "../../../connector/index.ts";
import { encodeOffsetSync, type OffsetSyncPartition } from "../mirror-records.ts";

export interface OffsetSyncWriterOptions {
  readonly producer: Producer<Uint8Array | null, Uint8Array | null>;
  readonly logger: Logger;
  readonly topic: string;
  /** `offset.lag.max`: MirrorMaker 2 translates only the ends of runs. */
  readonly lengthMax: number;
}

interface OffsetRecord {
  readonly offset: number;
}

export class OffsetSyncWriter {
  readonly #options: OffsetSyncWriterOptions;

  constructor(options: OffsetSyncWriterOptions) {
    this.#options = options;
  }

  /** The copies of `records`, which belong to one partition, provide their new offsets. */
  watch(
    location: OffsetSyncPartition,
    records: readonly OffsetRecord[],
    copies: readonly SourceRecord[],
  ): SourceRecord[] {
    const watched = [...copies];
    for (let start = 0; start < records.length;) {
      const first = records[start]?.offset ?? 0;
      let end = start;
      while (end + 1 < records.length && end + 1 - start < this.#options.lengthMax) {
        if (records[end + 1]?.offset !== first + (end + 1 - start)) break;
        end++;
      }
      const length = end - start;
      let firstDownstream = 0;
      const atFirst = (downstream: number): void => {
        firstDownstream = downstream;
      };
      const atLast = (downstream: number): void => {
        const upstream = first + length;
        // Others may have written to the copied topic meanwhile.
        const isRun = length > 0 && downstream - firstDownstream === length;
        this.#write({ ...location, upstream, downstream, since: isRun ? first : upstream });
      };
      if (length > 0) watched[start] = { ...(copies[start] as SourceRecord), onStored: atFirst };
      watched[end] = { ...(copies[end] as SourceRecord), onStored: atLast };
      start = end + 1;
    }
    return watched;
  }

  async close(): Promise<void> {
    await this.#options.producer.close().catch(this.#failed);
  }

  #write(sync: Parameters<typeof encodeOffsetSync>[0]): void {
    const { key, value } = encodeOffsetSync(sync);
    this.#options.producer.send(this.#options.topic, { key, value, partition: 0 }).catch(this.#failed);
  }

  readonly #failed = (error: unknown): void => {
    this.#options.logger.warn(
      `An offset sync could not be written, so groups may reprocess more records: ${messageWithCauses(error)}`,
    );
  };
}
