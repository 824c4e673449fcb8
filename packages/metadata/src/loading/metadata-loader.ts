/**
 * Replays committed records from raft and calls each publisher with the delta and the new image, in the order in which
 * they were added.
 *
 * Invariants: publishers are first called when everything that was committed at startup has been replayed, with the
 * whole image as a delta from the empty one. So no publisher acts on outdated state, such as a topic that was deleted
 * and created again since. After that they get every image, in order.
 */
import type { Logger } from "@samsa/env";
import type { CommittedBatch, LoadedSnapshot, RaftClient, RaftListener } from "@samsa/raft";
import { MetadataDelta } from "../image/metadata-delta.ts";
import { emptyMetadataImage, imageToRecords, type MetadataImage } from "../image/metadata-image.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { type MetadataImageUpdate, MetadataLogReplayer } from "./log-replay.ts";
import { UncleanLeaderEpochs } from "./unclean-leader-epochs.ts";

/** What led to an image. */
export interface MetadataImageUpdateSource {
  readonly kind: "log" | "snapshot";
  /** The size in the log of the batches since the last update; 0 for a snapshot. */
  readonly sizeInBytes: number;
  /** Whether a snapshot can be written from this image. */
  readonly batchAligned: boolean;
}

export interface MetadataPublisher {
  readonly name: string;
  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage, source: MetadataImageUpdateSource): void;
}

export class MetadataLoader implements RaftListener<MetadataRecord> {
  readonly uncleanLeaderEpochs = new UncleanLeaderEpochs();
  readonly #logger: Logger;
  readonly #replay = new MetadataLogReplayer();
  readonly #publishers: MetadataPublisher[] = [];
  readonly #raft: Pick<RaftClient<MetadataRecord>, "quorumHighWatermark">;
  #unpublishedBytes = 0;
  #caughtUp = false;

  /** `raft` provides the high watermark. If it is omitted, every batch counts as the last one. */
  constructor(
    logger: Logger,
    publishers: readonly MetadataPublisher[] = [],
    raft: Pick<RaftClient<MetadataRecord>, "quorumHighWatermark"> = { quorumHighWatermark: 0 },
  ) {
    this.#logger = logger.child("MetadataLoader");
    this.#publishers.push(...publishers);
    this.#raft = raft;
  }

  /** The newest published image; empty until raft has delivered anything. */
  get image(): MetadataImage {
    return this.#replay.image;
  }

  /** Calls the publisher at once with the current image, if there is one, and then with each new one. */
  addPublisher(publisher: MetadataPublisher): void {
    this.#publishers.push(publisher);
    if (!this.#caughtUp) return;
    publisher.onMetadataUpdate(fromNothing(this.image), this.image, {
      kind: "snapshot",
      sizeInBytes: 0,
      batchAligned: true,
    });
  }

  handleCommit(batch: CommittedBatch<MetadataRecord>): void {
    this.#unpublishedBytes += batch.sizeInBytes;
    const updates = this.#replay.replayBatch(batch);
    this.uncleanLeaderEpochs.replayed(batch.records, this.image);
    for (const update of updates) this.#publish(update, "log", batch.lastOffset + 1);
  }

  handleLoadSnapshot(snapshot: LoadedSnapshot<MetadataRecord>): void {
    this.#logger.info("Loading metadata snapshot", { offset: snapshot.id.offset, epoch: snapshot.id.epoch });
    this.#unpublishedBytes = 0;
    this.#publish(this.#replay.replaySnapshot(snapshot), "snapshot", snapshot.id.offset);
  }

  handleLeaderChange(): void {}

  beginShutdown(): void {}

  /** `endOffset`: the offset after the last replayed record. */
  #publish(update: MetadataImageUpdate, kind: MetadataImageUpdateSource["kind"], endOffset: number): void {
    const { quorumHighWatermark } = this.#raft;
    if (!this.#caughtUp && (quorumHighWatermark === undefined || endOffset < quorumHighWatermark)) return;
    const delta = this.#caughtUp ? update.delta : fromNothing(update.image);
    this.#caughtUp = true;
    const source = { kind, sizeInBytes: this.#unpublishedBytes, batchAligned: update.batchAligned };
    this.#unpublishedBytes = 0;
    for (const publisher of this.#publishers) publisher.onMetadataUpdate(delta, update.image, source);
  }
}

function fromNothing(image: MetadataImage): MetadataDelta {
  const delta = new MetadataDelta(emptyMetadataImage);
  for (const record of imageToRecords(image)) delta.replay(record);
  return delta;
}
