/**
 * UpdateFeatures (KIP-584, KIP-1022): changes the cluster's feature levels. Either all changes of a request are made,
 * or none. Versions 0 to 2; 1: upgrade types and validate-only, 2: no result for each feature.
 *
 * Invariants: every registered broker and controller supports the new level; metadata.version never goes below what the
 * log's records need; raft has changed kraft.version before the request gets here.
 */
import { errorCode } from "@samsa/protocol";
import type {
  UpdateFeaturesRequest,
  UpdateFeaturesRequestFeatureUpdateKey,
} from "@samsa/protocol/messages/update-features-request";
import type { UpdateFeaturesResponse } from "@samsa/protocol/messages/update-features-response";
import { parseQuorumVoters } from "../configuration/keys/quorum-addresses.ts";
import type { FeatureRange } from "../image/cluster-image.ts";
import { emptyConfigurationsImage } from "../image/configurations-image.ts";
import { featureLevelRecord, metadataVersionFeature } from "../image/features-image.ts";
import type { ApiError, ControllerOperation, ControllerState } from "../operation/control-operation.ts";
import { effectiveNodeConfig } from "../operation/effective-configuration.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { elrEnablingRecords } from "./elr-safety.ts";
import { elrFeature, isDowngradeLossless, kraftVersionFeature, supportedFeatures } from "./feature-levels.ts";

/** FeatureUpdate.UpgradeType in the protocol. */
const upgradeType = { upgrade: 1, safeDowngrade: 2, unsafeDowngrade: 3 } as const;

export const updateFeatures: ControllerOperation<UpdateFeaturesRequest, UpdateFeaturesResponse> = {
  handle(state, request, { apiVersion }) {
    const records: MetadataRecord[] = [];
    for (const update of request.featureUpdates) {
      const error = updateError(state, update);
      if (error !== undefined) return { records: [], response: refuse(error, failed) };
      const { feature, maxVersionLevel: level } = update;
      if (feature !== kraftVersionFeature) records.push(featureLevelRecord(feature, level));
    }
    const usesElr = request.featureUpdates.some((each) => each.feature === elrFeature && each.maxVersionLevel > 0);
    if (usesElr) records.push(...elrEnablingRecords(state.image.configurations, state.config));
    const features = apiVersion <= 1 ? request.featureUpdates.map(({ feature }) => feature) : [];
    const results = features.map((feature) => ({ feature, errorCode: errorCode.NONE, errorMessage: "NONE" }));
    return {
      records: request.validateOnly ? [] : records,
      response: { throttleTimeMs: 0, errorCode: errorCode.NONE, errorMessage: null, results },
    };
  },
  refuse: (_request, error) => refuse(error),
};

const failed = "The update failed for all features since the following feature had an error: ";

function refuse({ code, message }: ApiError, introduction = ""): UpdateFeaturesResponse {
  return {
    throttleTimeMs: 0,
    errorCode: code,
    errorMessage: message === null ? null : `${introduction}${message}`,
    results: [],
  };
}

function updateError(state: ControllerState, update: UpdateFeaturesRequestFeatureUpdateKey): ApiError | undefined {
  const { feature, maxVersionLevel: level, upgradeType: type } = update;
  const current = feature === kraftVersionFeature ? state.kraftVersion : state.image.features.level(feature);
  const invalid = (reason: string) => ({
    code: errorCode.INVALID_UPDATE_VERSION,
    message: `Invalid update version ${level} for feature ${feature}. ${reason}`,
  });
  if (type < upgradeType.upgrade || type > upgradeType.unsafeDowngrade) {
    return invalid("The controller does not support the given upgrade type.");
  }
  if (level < 0) return invalid("A feature version cannot be less than 0.");
  const reason = unsupported(state, feature, level);
  if (reason !== undefined) return invalid(reason);
  if (level < current && type === upgradeType.upgrade) {
    return invalid(
      "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
    );
  }
  if (level > current && type !== upgradeType.upgrade) return invalid("Can't downgrade to a newer version.");
  if (level === current) return undefined;
  if (feature === kraftVersionFeature && level < current) {
    return invalid("Can't downgrade the version of this feature.");
  }
  if (feature !== metadataVersionFeature || level > current) return undefined;
  const isUnsafe = type === upgradeType.unsafeDowngrade;
  if (!isUnsafe && isDowngradeLossless(current, level)) return undefined;
  const cause = isUnsafe
    ? "Unsafe metadata downgrade is not supported in this version."
    : "Refusing to perform the requested downgrade because it might delete metadata information.";
  const message = `Unsupported metadata.version downgrade from ${current} to ${level}. ${cause}`;
  return { code: errorCode.INVALID_UPDATE_VERSION, message };
}

/** Names the node that does not support the level: this controller, a broker (fenced or not), or another controller. */
function unsupported(state: ControllerState, feature: string, level: number): string | undefined {
  const { cluster } = state.image;
  const { nodeId } = state.config;
  const others = [...cluster.controllers.values()].filter(({ id }) => id !== nodeId);
  const nodes: readonly (readonly [who: string, features: readonly FeatureRange[]])[] = [
    [`Local controller ${nodeId}`, supportedFeatures],
    ...[...cluster.brokers.values()].map(({ id, features }) => [`Broker ${id}`, features] as const),
    ...others.map(({ id, features }) => [`Controller ${id}`, features] as const),
  ];
  for (const [who, features] of nodes) {
    const reason = unsupportedBy(
      who,
      features.find(({ name }) => name === feature),
      level,
    );
    if (reason !== undefined) return reason;
  }
  const missing = staticVoterIds(state).find((id) => id !== nodeId && !cluster.controllers.has(id));
  if (missing === undefined) return undefined;
  return `controller ${missing} has not registered, so it may not support this feature`;
}

function unsupportedBy(who: string, range: FeatureRange | undefined, level: number): string | undefined {
  const { minSupportedVersion: lowest, maxSupportedVersion: highest } = range ?? {
    minSupportedVersion: 0,
    maxSupportedVersion: 0,
  };
  if (level >= lowest && level <= highest) return undefined;
  if (highest === 0) return `${who} does not support this feature.`;
  return `${who} only supports versions ${lowest === highest ? lowest : `${lowest}-${highest}`}`;
}

function staticVoterIds({ config }: ControllerState): number[] {
  const voters = effectiveNodeConfig(emptyConfigurationsImage, config).list("controller.quorum.voters");
  return parseQuorumVoters(voters).flatMap((voter) => (voter === undefined ? [] : [voter.nodeId]));
}
