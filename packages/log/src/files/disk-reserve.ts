/**
 * The free space that a log directory keeps for the metadata log, so that topics can still be deleted when its disk
 * fills. Writers stop one after the other:
 *
 * - producers when the reserve is reached;
 * - followers, compaction and moves when half of it is left;
 * - transaction markers and internal topics when a quarter is left.
 *
 * Invariant: `usableBytes` is the last measurement minus everything that was written here since it began.
 */
import { FileSystemError } from "@samsa/env";

/** Their records commit offsets, pause connectors, end queries, and let remote storage free the disk. */
const internalTopics =
  /^(__.*|_schemas|_samsa-source-.*|connect-(configs|offsets|status)|_confluent-ksql-.*_command_topic)$/;
/** Producers resume with some room, so that leaders do not move back and forth. */
const resumeFactor = 1.25;
/** Other directories and programs may share the disk, so it is measured several times while a reserve is written. */
const measurementsPerReserve = 8;

export class DiskSpaceReserve {
  /** 0 refuses nothing. */
  reserveBytes = 0;
  usableBytes = Number.POSITIVE_INFINITY;
  /** The bytes written since the start. */
  writtenBytes = 0;
  /** Whether producers are refused. */
  isFull = false;
  /** Called when so much was written that the disk should be measured before its time. */
  measureSoon: () => void = () => {};
  #measureAtBytes = Number.POSITIVE_INFINITY;

  measured(usableBytes: number, reserveBytes: number): void {
    this.usableBytes = usableBytes;
    this.reserveBytes = reserveBytes;
    this.isFull = reserveBytes > 0 && usableBytes < reserveBytes * (this.isFull ? resumeFactor : 1);
    this.#measureAtBytes =
      reserveBytes > 0 ? this.writtenBytes + reserveBytes / measurementsPerReserve : Number.POSITIVE_INFINITY;
  }

  refusesProducersOf(topic: string): boolean {
    return this.isFull && !internalTopics.test(topic);
  }

  /** False if only transaction markers and internal topics may write this much. */
  hasRoomFor(bytes: number): boolean {
    return this.reserveBytes === 0 || this.usableBytes - bytes >= this.reserveBytes / 2;
  }

  /** Counts a write. Throws `FileSystemError` ENOSPC, like a full disk, if it would use too much of the reserve. */
  take(bytes: number, writer: { readonly topic: string; readonly directory: string }, isMarker = false): void {
    if (!this.hasRoomFor(bytes)) {
      const isPrivileged = isMarker || internalTopics.test(writer.topic);
      if (!isPrivileged || this.usableBytes - bytes < this.reserveBytes / 4)
        throw new FileSystemError({ code: "ENOSPC", operation: "write", path: writer.directory });
    }
    this.usableBytes -= bytes;
    this.writtenBytes += bytes;
    if (this.reserveBytes > 0 && this.usableBytes < this.reserveBytes) this.isFull = true;
    if (this.writtenBytes < this.#measureAtBytes) return;
    this.#measureAtBytes = Number.POSITIVE_INFINITY;
    this.measureSoon();
  }
}
