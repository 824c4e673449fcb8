/**
 * The cluster's metadata as one immutable value: the result of replaying the metadata log up to `provenance`. Readers
 * hold a reference and need no lock; the next image shares everything that did not change.
 */
import type { Int64 } from "@samsa/protocol";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { type ClientQuotasImage, emptyClientQuotasImage } from "./client-quotas-image.ts";
import { type ClusterImage, emptyClusterImage } from "./cluster-image.ts";
import { type ConfigurationsImage, emptyConfigurationsImage } from "./configurations-image.ts";
import { emptyFeaturesImage, type FeaturesImage } from "./features-image.ts";
import { emptySecurityImage, type SecurityImage } from "./security-image.ts";
import { emptyTopicsImage, type TopicsImage } from "./topics-image.ts";

/** The position in the log that an image corresponds to. */
export interface MetadataProvenance {
  /** Offset of the last record in the image; -1 if it is empty. */
  readonly lastContainedOffset: number;
  readonly lastContainedEpoch: number;
  /** Append time of the last batch, milliseconds since the Unix epoch. */
  readonly lastContainedLogTimestampMs: number;
}

export interface MetadataImage {
  readonly provenance: MetadataProvenance;
  readonly features: FeaturesImage;
  readonly cluster: ClusterImage;
  readonly topics: TopicsImage;
  readonly configurations: ConfigurationsImage;
  readonly clientQuotas: ClientQuotasImage;
  /** The start of the next producer id block; undefined before the first block. */
  readonly nextProducerId: Int64 | undefined;
  readonly security: SecurityImage;
}

export const emptyMetadataImage: MetadataImage = {
  provenance: { lastContainedOffset: -1, lastContainedEpoch: -1, lastContainedLogTimestampMs: -1 },
  features: emptyFeaturesImage,
  cluster: emptyClusterImage,
  topics: emptyTopicsImage,
  configurations: emptyConfigurationsImage,
  clientQuotas: emptyClientQuotasImage,
  nextProducerId: undefined,
  security: emptySecurityImage,
};

/** The image as snapshot records, in Kafka's order. */
export function* imageToRecords(image: MetadataImage): IterableIterator<MetadataRecord> {
  yield* image.features.records();
  yield* image.cluster.records();
  yield* image.topics.records();
  yield* image.configurations.records();
  yield* image.clientQuotas.records();
  if (image.nextProducerId !== undefined) {
    yield {
      type: "ProducerIdsRecord",
      version: 0,
      message: { brokerId: -1, brokerEpoch: -1, nextProducerId: image.nextProducerId },
    };
  }
  yield* image.security.records();
}
