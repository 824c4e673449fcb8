/** Whether the controllers know which brokers are one node. A controller without `samsa.cores` does not know that. */
import type { ClusterImage, FeatureRange } from "../image/cluster-image.ts";

/** Nobody finalizes this feature, so every controller accepts a registration with it. */
export const nodeCoresFeature: FeatureRange = { name: "samsa.cores", minSupportedVersion: 0, maxSupportedVersion: 1 };

/** Removed controllers stay registered, so only voters count. */
export function hasVoterThatIgnoresCores({ controllers }: ClusterImage, voterIds: readonly number[]): boolean {
  return voterIds.some((id) => controllers.get(id)?.features.every(({ name }) => name !== nodeCoresFeature.name));
}
