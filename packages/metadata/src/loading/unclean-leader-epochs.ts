/**
 * The last leader epoch of each partition that began with an unclean election. An image shows that only until the
 * leader has recovered, but a replica that returns later needs to know it.
 *
 * Invariant: only elections in replayed records are known, so none before the last loaded snapshot.
 */
import { BoundedMap } from "@samsa/env";
import type { MetadataImage } from "../image/metadata-image.ts";
import { leaderRecoveryState } from "../image/partition-image.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";

const partitionsMax = 200_000;

export class UncleanLeaderEpochs {
  readonly #epochs = new BoundedMap<string, number>(partitionsMax);

  /** Returns -1 if there is none. */
  of(topicId: string, partition: number): number {
    return this.#epochs.get(`${topicId} ${partition}`) ?? -1;
  }

  /** `image` includes the records. */
  replayed(records: readonly MetadataRecord[], image: MetadataImage): void {
    for (const { type, message } of records) {
      if (type !== "PartitionChangeRecord" || message.leader < 0) continue;
      const partition = image.topics.partition(message.topicId, message.partitionId);
      if (partition?.leaderRecoveryState === leaderRecoveryState.recovering)
        this.#epochs.set(`${message.topicId} ${message.partitionId}`, partition.leaderEpoch);
    }
  }
}
