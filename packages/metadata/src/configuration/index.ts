/**
 * Configuration of brokers and topics: keys, types, valid values, defaults, synonyms, layers, dynamic changes and
 * descriptions. Pure functions over maps of text; nothing here reads a file or a record.
 */
export {
  type AuthorizerSettings,
  auditLoggerName,
  authorizerConfigKeys,
  type GroupsClaim,
  groupsClaimKey,
  groupsClaimOptionalKey,
  readAuthorizerSettings,
  readGroupsClaim,
  standardAuthorizerClassName,
} from "./authorizer-settings.ts";
export { BrokerConfig, type BrokerConfigLayers, dynamicOnlyKeys } from "./broker-config.ts";
export {
  brokerConfigError,
  configuredLogDirectories,
  connectionsPerIpOverrides,
  cordonedLogDirectories,
  listenerConnectionLimit,
} from "./broker-config-check.ts";
export { ConfigurationError } from "./configuration-error.ts";
export {
  type ConfigSource,
  type CreatedTopicConfig,
  configSource,
  createdTopicConfigs,
  type DescribedConfig,
  type DescribedSynonym,
  defaultReplicasMark,
  describeBrokerConfigs,
  describeClientMetricsConfigs,
  describeClusterWideBrokerConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  readTopicConfigDefaults,
  withAutomaticMinInSync,
} from "./describe-configs.ts";
export { configDocumentation } from "./documentation/config-documentation.ts";
export {
  type DynamicConfigScope,
  dynamicBrokerConfigError,
  dynamicConfigErrorsByKey,
} from "./dynamic-broker-config.ts";
export {
  failedBackupValue,
  firstBackupKey,
  lastBackupKey,
  remappedProducerIdBase,
  retentionResumeKey,
  unfinishedRestoreKey,
} from "./keys/backup-keys.ts";
export { isNoticedByClients } from "./keys/client-facing-keys.ts";
export { type ConfigKey, type ConfigScope, configKeysOfScope } from "./keys/config-definition.ts";
export type { ConfigType, ConfigValue } from "./keys/config-value.ts";
export { hasDefaultReplicasKey } from "./keys/default-replicas-key.ts";
export { parseDurationMs } from "./keys/duration.ts";
export { waitForAllReplicasError, waitForAllReplicasKey } from "./keys/election-keys.ts";
export { keyIndexKey } from "./keys/key-index-key.ts";
export { hasEffectInSamsa } from "./keys/keys-without-effect.ts";
export {
  automaticMinInSyncReplicas,
  isMinInSyncAutoEnabled,
  minInSyncAutoKey,
  minInSyncReplicasKey,
} from "./keys/min-insync-keys.ts";
export {
  type HostAndPort,
  parseBootstrapServers,
  parseQuorumVoters,
  type QuorumVoterAddress,
} from "./keys/quorum-addresses.ts";
export {
  completeMsOfAll,
  type FollowerReport,
  followerReportKeyPrefix,
  followerReportsOf,
  followerSilenceMsMax,
  isFollowerRunning,
  type StandbyTopic,
  type StandbyTopicState,
  standbySourceKey,
  standbyStateKey,
  standbyTopicOf,
} from "./keys/standby-keys.ts";
export { type BrokerListeners, type ListenerEndpoint, readListeners, type SecurityProtocol } from "./listeners.ts";
export { allowedUrlKeys } from "./logins/allowed-locations.ts";
export { formatLoginModule, type LoginModule, parseJaasConfig, parseJaasFile } from "./logins/jaas.ts";
export {
  type InterNodeLogin,
  type ListenerSaslConfig,
  readInterNodeLogins,
  readListenerSaslConfig,
  usesSasl,
} from "./logins/listener-logins.ts";
export { loginModuleClassNames, type SaslMechanism } from "./logins/listener-settings.ts";
export type {
  JwksEndpoint,
  SignedTokenValidationConfig,
  TokenValidationConfig,
  UnsignedTokenValidationConfig,
} from "./logins/token-check.ts";
export {
  type OauthTokenSource,
  readOauthTokenSource,
  type TokenEndpointConfig,
  tokenLoginHandlerClassName,
  type UnsignedTokenConfig,
} from "./logins/token-source.ts";
export { stripListenerPrefix, timeUnitSynonyms, topicConfigSynonyms } from "./synonyms.ts";
export { buildTopicLogConfig, isRemoteStorageEnabled, topicConfigsError } from "./topic-config.ts";
export { findUnsupportedFeatures, remoteStorageManagerClassName } from "./unsupported-features.ts";
