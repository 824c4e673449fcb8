/**
 * Reads about as much of a backlog as a member can acquire. A member that takes one record at a time still allows
 * megabytes, and reading those for each record would cost more than all else.
 *
 * Invariant: the member acquires the same records as from a read of all that it allows.
 */
import type { ReadRequest, ReadResult } from "@samsa/log";
import type { HostedPartition } from "../partitions/partition.ts";
import { type ShareFetchBatch, splitIntoBatches } from "./read-batches.ts";

/** A smaller read costs no less. */
const readBytesMin = 4096;
/** Records differ in size, and a read that was too short is repeated. */
const marginFactor = 2;

export interface WantedRecords {
  /** Infinite if the member may acquire records that are not adjacent. */
  readonly recordsMax: number;
  readonly bytesMin: number;
}

export class SizedReads {
  readonly #partition: Pick<HostedPartition, "read">;
  /** The average of the last read. */
  #bytesPerOffset = Number.POSITIVE_INFINITY;

  constructor(partition: Pick<HostedPartition, "read">) {
    this.#partition = partition;
  }

  /** May call `done` synchronously. */
  read(
    request: ReadRequest,
    { recordsMax, bytesMin }: WantedRecords,
    done: (read: ReadResult, batches: ShareFetchBatch[]) => void,
  ): void {
    const expectedBytes = Math.ceil(marginFactor * recordsMax * this.#bytesPerOffset);
    const bytesMax = Math.min(request.bytesMax, Math.max(readBytesMin, bytesMin, expectedBytes));
    this.#partition.read({ ...request, bytesMax }, (read) => {
      const batches = splitIntoBatches(read.parts);
      const [first, last] = [batches[0]?.first ?? 0, batches.at(-1)?.last ?? -1];
      if (batches.length > 0) this.#bytesPerOffset = read.sizeInBytes / (last - first + 1);
      const hasAll = last - Math.max(first, request.offset) + 1 >= recordsMax;
      if (hasAll || read.cutShort !== "size" || bytesMax === request.bytesMax) done(read, batches);
      else {
        read.release();
        this.read(request, { recordsMax: Number.POSITIVE_INFINITY, bytesMin }, done);
      }
    });
  }
}
