/**
 * Builds images from committed batches and snapshots. A metadata transaction (KIP-868) becomes visible as a whole or
 * not at all: while it is open, the image stays as it was before.
 *
 * Invariants: every published image is the state after a whole batch, or just before a transaction that begins within a
 * batch; offsets only increase, except when a snapshot replaces everything.
 */
import assert from "node:assert";
import type { CommittedBatch, LoadedSnapshot } from "@samsa/raft";
import { MetadataDelta } from "../image/metadata-delta.ts";
import { emptyMetadataImage, type MetadataImage, type MetadataProvenance } from "../image/metadata-image.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

/** The change from one image to the next. */
export interface MetadataImageUpdate {
  readonly delta: MetadataDelta;
  readonly image: MetadataImage;
  /** Whether the image ends at the end of a batch, which snapshots must. */
  readonly batchAligned: boolean;
}

export class MetadataLogReplayer {
  image: MetadataImage = emptyMetadataImage;
  #delta = new MetadataDelta(emptyMetadataImage);
  #transactionStartOffset: number | undefined;

  /** The offset of a BeginTransactionRecord whose transaction is still open. */
  get openTransactionOffset(): number | undefined {
    return this.#transactionStartOffset;
  }

  /** Returns the updates from this batch: none within a transaction, two if one begins in the middle of the batch. */
  replayBatch(batch: CommittedBatch<MetadataRecord>): MetadataImageUpdate[] {
    const updates: MetadataImageUpdate[] = [];
    const provenanceAt = (offset: number): MetadataProvenance => ({
      lastContainedOffset: offset,
      lastContainedEpoch: batch.epoch,
      lastContainedLogTimestampMs: batch.appendTimestampMs,
    });
    for (const [index, record] of batch.records.entries()) {
      if (record.type === "BeginTransactionRecord") {
        assert(this.#transactionStartOffset === undefined, "metadata transactions cannot be nested");
        if (index > 0) updates.push(this.#publish(provenanceAt(batch.baseOffset + index - 1), false));
        this.#transactionStartOffset = batch.baseOffset + index;
      } else if (record.type === "EndTransactionRecord") {
        assert(this.#transactionStartOffset !== undefined, "cannot end a metadata transaction that has not begun");
        this.#transactionStartOffset = undefined;
      } else if (record.type === "AbortTransactionRecord") {
        assert(this.#transactionStartOffset !== undefined, "cannot abort a metadata transaction that has not begun");
        this.#transactionStartOffset = undefined;
        this.#delta = new MetadataDelta(this.image);
      } else {
        this.#delta.replay(record);
      }
    }
    if (this.#transactionStartOffset === undefined) updates.push(this.#publish(provenanceAt(batch.lastOffset), true));
    return updates;
  }

  replaySnapshot(snapshot: LoadedSnapshot<MetadataRecord>): MetadataImageUpdate {
    this.#transactionStartOffset = undefined;
    this.#delta = new MetadataDelta(this.image);
    for (const batch of snapshot.batches) for (const record of batch) this.#delta.replay(record);
    this.#delta.finishSnapshot();
    return this.#publish(
      {
        lastContainedOffset: snapshot.id.offset - 1,
        lastContainedEpoch: snapshot.id.epoch,
        lastContainedLogTimestampMs: snapshot.lastContainedLogTimestampMs,
      },
      true,
    );
  }

  /** Continues from an image that the caller has built itself, outside any transaction. */
  resetTo(image: MetadataImage): void {
    this.#transactionStartOffset = undefined;
    this.image = image;
    this.#delta = new MetadataDelta(image);
  }

  #publish(provenance: MetadataProvenance, batchAligned: boolean): MetadataImageUpdate {
    const delta = this.#delta;
    this.image = delta.apply(provenance);
    this.#delta = new MetadataDelta(this.image);
    return { delta, image: this.image, batchAligned };
  }
}
