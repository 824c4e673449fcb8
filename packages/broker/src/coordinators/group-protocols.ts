/**
 * Whether groups of the newer protocols (KIP-848, KIP-932, KIP-1071) are served: the cluster must support them, and the
 * configuration can disable them, except share groups.
 */
import { errorCode } from "@samsa/protocol";
import type { NodeServices } from "../handlers/node-services.ts";

const features = { consumer: "group.version", share: "share.version", streams: "streams.version" } as const;
const lowestLevel = 1;

export function isGroupProtocolEnabled(
  { configuration, partitions }: NodeServices,
  protocol: keyof typeof features,
): boolean {
  const isKnown = partitions.visible.features.level(features[protocol]) >= lowestLevel;
  if (protocol === "share") return isKnown;
  return isKnown && configuration.current.list("group.coordinator.rebalance.protocols").includes(protocol);
}

export const groupProtocolDisabledError = {
  errorCode: errorCode.UNSUPPORTED_VERSION,
  errorMessage: "The version of API is not supported.",
};
