/**
 * How far this node has read one partition of `__remote_log_metadata`.
 *
 * Invariants: records are replayed in order and once; a write resolves when its record was replayed. Records that do
 * not decode are skipped: Apache Kafka's reader ends at one.
 */
import type { Clock, Logger } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { forEachRecord, recordBatch } from "@samsa/protocol/records";
import { decodeRemoteLogRecord, type RemoteLogRecord } from "@samsa/tiered";
import { remoteLogMetadataTopic } from "./remote-log-records.ts";

export interface RemoteMetadataReadProgressOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  /** How long a write waits for its record. */
  readonly requestTimeoutMs: number;
  readonly replay: (record: RemoteLogRecord) => void;
  /** Everything that was there when the reading began was replayed. */
  readonly loaded: () => void;
}

/** For decompressed batches. */
const batchBytesMax = 64 * 1024 * 1024;

interface Waiting {
  readonly endOffset: number;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class RemoteMetadataReadProgress {
  readonly #options: RemoteMetadataReadProgressOptions;
  nextOffset = 0;
  #isLoaded = false;
  readonly #waiting = new Set<Waiting>();

  constructor(options: RemoteMetadataReadProgressOptions) {
    this.#options = options;
  }

  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  caughtUp(): void {
    if (this.#isLoaded) return;
    this.#isLoaded = true;
    this.#options.loaded();
  }

  replay(batches: Buffer): void {
    for (let at = 0; at < batches.length; at += recordBatch.sizeInBytes(batches, at)) {
      this.#decoding(this.nextOffset, () =>
        forEachRecord(batches, at, { decompressedBytesMax: batchBytesMax }, ({ offset, value, headers }) => {
          if (offset < this.nextOffset) return;
          this.#decoding(offset, () => this.#options.replay(decodeRemoteLogRecord(value ?? Buffer.alloc(0), headers)));
        }),
      );
      this.nextOffset = Math.max(this.nextOffset, recordBatch.lastOffset(batches, at) + 1);
    }
    for (const write of this.#waiting) if (write.endOffset <= this.nextOffset) write.resolve();
  }

  #decoding(offset: number, decode: () => void): void {
    try {
      decode();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      const problem = error.message;
      this.#options.logger.warn(`An undecodable record in ${remoteLogMetadataTopic} is ignored`, { offset, problem });
    }
  }

  /** Resolves when everything below `endOffset` was replayed. Rejects when that takes too long, or with `fail`. */
  async reached(endOffset: number): Promise<void> {
    if (this.nextOffset >= endOffset) return;
    const { clock, requestTimeoutMs } = this.#options;
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const waiting: Waiting = { endOffset, resolve, reject };
    this.#waiting.add(waiting);
    const late = (): void => reject(new Error(`${remoteLogMetadataTopic} cannot be read`));
    const timer = clock.setTimer(requestTimeoutMs, late, { background: true });
    try {
      await promise;
    } finally {
      timer.cancel();
      this.#waiting.delete(waiting);
    }
  }

  /** Ends all waits. */
  fail(error: Error): void {
    for (const { reject } of this.#waiting) reject(error);
  }
}
