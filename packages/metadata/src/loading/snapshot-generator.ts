/**
 * Writes a snapshot when enough bytes or time have passed since the last one.
 *
 * Invariants: only one snapshot is written at a time; only images that end at the end of a batch become snapshots.
 */
import type { Clock, Logger } from "@samsa/env";
import type { RaftClient } from "@samsa/raft";
import type { MetadataDelta } from "../image/metadata-delta.ts";
import { imageToRecords, type MetadataImage } from "../image/metadata-image.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import type { MetadataImageUpdateSource, MetadataPublisher } from "./metadata-loader.ts";

/** Records passed to raft at a time; each group becomes one batch. */
const recordsPerBatch = 1024;

export interface SnapshotGeneratorOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly raft: Pick<RaftClient<MetadataRecord>, "createSnapshot">;
  /** `metadata.log.max.record.bytes.between.snapshots` */
  readonly recordBytesBetweenSnapshotsMax: number;
  /** `metadata.log.max.snapshot.interval.ms`; 0 disables it. */
  readonly snapshotIntervalMsMax: number;
  /** Called when a snapshot could not be written. */
  readonly failed: (error: unknown) => void;
}

export class SnapshotGenerator implements MetadataPublisher {
  readonly name = "SnapshotGenerator";
  readonly #options: SnapshotGeneratorOptions;
  readonly #logger: Logger;
  #bytesSinceSnapshot = 0;
  #lastSnapshotMs: number;
  #writing = false;

  constructor(options: SnapshotGeneratorOptions) {
    this.#options = options;
    this.#logger = options.logger.child("SnapshotGenerator");
    this.#lastSnapshotMs = options.clock.monotonicMs();
  }

  onMetadataUpdate(_delta: MetadataDelta, image: MetadataImage, source: MetadataImageUpdateSource): void {
    if (source.kind === "snapshot") {
      this.#reset();
      return;
    }
    this.#bytesSinceSnapshot += source.sizeInBytes;
    const reason = this.#reason();
    if (reason === undefined || this.#writing || !source.batchAligned) return;
    this.#reset();
    this.#write(image, reason);
  }

  #reason(): string | undefined {
    const { recordBytesBetweenSnapshotsMax, snapshotIntervalMsMax, clock } = this.#options;
    if (this.#bytesSinceSnapshot >= recordBytesBetweenSnapshotsMax) {
      return `at least ${recordBytesBetweenSnapshotsMax} bytes were replayed`;
    }
    const elapsedMs = clock.monotonicMs() - this.#lastSnapshotMs;
    return snapshotIntervalMsMax > 0 && elapsedMs >= snapshotIntervalMsMax ? `${elapsedMs} ms have passed` : undefined;
  }

  #reset(): void {
    this.#bytesSinceSnapshot = 0;
    this.#lastSnapshotMs = this.#options.clock.monotonicMs();
  }

  #write(image: MetadataImage, reason: string): void {
    const { lastContainedOffset, lastContainedEpoch, lastContainedLogTimestampMs } = image.provenance;
    const id = { offset: lastContainedOffset + 1, epoch: lastContainedEpoch };
    this.#logger.info(`Creating a metadata snapshot because ${reason}`, id);
    this.#writing = true;
    this.#options.raft.createSnapshot(id, lastContainedLogTimestampMs, inBatches(imageToRecords(image))).then(
      () => {
        this.#writing = false;
      },
      (error: unknown) => {
        this.#writing = false;
        this.#options.failed(error);
      },
    );
  }
}

function* inBatches(records: Iterable<MetadataRecord>): IterableIterator<readonly MetadataRecord[]> {
  let batch: MetadataRecord[] = [];
  for (const record of records) {
    batch.push(record);
    if (batch.length < recordsPerBatch) continue;
    yield batch;
    batch = [];
  }
  if (batch.length > 0) yield batch;
}
