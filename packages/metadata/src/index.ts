/**
 * The records of the metadata log, the loader that builds images from them, and the controller that writes them.
 */

export { toIncrementalAlterConfigs } from "./configuration-changes/alter-configs.ts";
export {
  type PreprocessedAlterConfigs,
  preprocessIncrementalAlterConfigs,
} from "./configuration-changes/alter-configs-preprocess.ts";
export { defaultBootstrapRecords } from "./controller/activation.ts";
export { Controller, type ControllerOptions } from "./controller/controller.ts";
export {
  type ControllerApi,
  type ControllerApiName,
  type ControllerRequestSender,
  type ControllerRequests,
  controllerApis,
  createControllerRequests,
} from "./controller/controller-apis.ts";
export { automaticMinInSyncFeature } from "./features/automatic-min-insync.ts";
export {
  lowestMetadataVersion,
  oldKafkaReason,
  supportedFeatures,
  UnsupportedFeatureLevelError,
} from "./features/feature-levels.ts";
export { groupsClaimError, registrationFeatures } from "./features/group-acls.ts";
export { logReportsFeature } from "./features/log-reports.ts";
export { hasVoterThatIgnoresCores } from "./features/node-cores.ts";
export { allEnforceStrictKeys, hasStrictKeys, strictKeysFeature } from "./features/strict-keys.ts";
export { type MetadataImageUpdateSource, MetadataLoader, type MetadataPublisher } from "./loading/metadata-loader.ts";
export { SnapshotGenerator, type SnapshotGeneratorOptions } from "./loading/snapshot-generator.ts";
export type { ControllerOperation, ForwardedClient, RequestContext } from "./operation/control-operation.ts";
export type { ControllerConfig } from "./operation/controller-config.ts";
export { effectiveNodeConfig } from "./operation/effective-configuration.ts";
export { invalidTopicNameReason } from "./operation/topic-name.ts";
export { leaderlessPartitions } from "./partitions/partition-elections.ts";
export { describeClientQuotas } from "./quotas/describe-client-quotas.ts";
export type { MetadataRecord } from "./records/metadata-record.ts";
export { metadataRecordSerde } from "./records/metadata-record-serde.ts";
export { isOnlineDirectory } from "./replicas/broker-availability.ts";
export { tokenOwnerAndRequester, tokenPrincipalFields } from "./tokens/create-delegation-token.ts";
export { describeDelegationTokens } from "./tokens/describe-delegation-tokens.ts";
export { delegationTokenHmac, delegationTokenSecretKey, findDelegationTokenByHmac } from "./tokens/token-hmac.ts";
export { formatPrincipal, parsePrincipal } from "./tokens/token-principals.ts";
export { isTokenExpired } from "./tokens/token-times.ts";
export { recoveredTopicSettings, type TopicIdentity } from "./topics/recovered-topic.ts";
export { describeUserScramCredentials } from "./users/describe-user-scram-credentials.ts";
export {
  deriveScramKeys,
  deriveScramStoredKey,
  type ScramHash,
  scramHashes,
  scramHmac,
  scramIterationRange,
  scramMechanismsOf,
} from "./users/scram.ts";
