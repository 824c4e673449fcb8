/**
 * Configuration of brokers and topics: keys, types, valid values, defaults, synonyms, layers, dynamic changes and
 * descriptions. Pure functions over maps of text; nothing here reads a file or a record.
 */
export {
  type AuthorizerSettings,
  auditLoggerName,
  authorizerKeys,
  authorizerSettings,
} from "./authorizer-settings.ts";
export { BrokerConfig, type BrokerConfigLayers, dynamicOnlyKeys } from "./broker-config.ts";
export {
  brokerConfigError,
  connectionsPerIpOverrides,
  cordonedLogDirectories,
  listenerLimit,
  logDirectories,
} from "./broker-config-check.ts";
export { ConfigurationError } from "./configuration-error.ts";
export {
  type ConfigSource,
  type CreatedTopicConfig,
  configSource,
  createdTopicConfigs,
  type DescribedConfig,
  type DescribedSynonym,
  describeBrokerConfigs,
  describeClientMetricsConfigs,
  describeClusterWideBrokerConfigs,
  describeGroupConfigs,
  describeTopicConfigs,
  topicDefaultsOf,
} from "./describe-configs.ts";
export { configDocumentation } from "./documentation/config-documentation.ts";
export { type DynamicConfigScope, dynamicBrokerConfigError, dynamicKeyErrors } from "./dynamic-broker-config.ts";
export { lastBackupKey, retentionResumeKey, unfinishedRestoreKey } from "./keys/backup-keys.ts";
export { type ConfigKey, type ConfigScope, configDefinition } from "./keys/config-definition.ts";
export type { ConfigType, ConfigValue } from "./keys/config-value.ts";
export { durationMs } from "./keys/duration.ts";
export {
  type HostAndPort,
  parseBootstrapServers,
  parseQuorumVoters,
  type QuorumVoterAddress,
} from "./keys/quorum-addresses.ts";
export { type BrokerListeners, type ListenerEndpoint, readListeners, type SecurityProtocol } from "./listeners.ts";
export { allowedLocationKeys } from "./logins/allowed-locations.ts";
export { formatLoginModule, type LoginModule, parseJaasConfig, parseJaasFile } from "./logins/jaas.ts";
export { type ListenerLogins, listenerLogins, type NodeLogin, nodeLogins, usesSasl } from "./logins/listener-logins.ts";
export { loginModules, type SaslMechanism } from "./logins/listener-settings.ts";
export type { JwksEndpoint, SignedTokenCheck, TokenCheck, UnsignedTokenCheck } from "./logins/token-check.ts";
export { type TokenServer, type TokenSource, tokenSource, type UnsignedToken } from "./logins/token-source.ts";
export { listenerKey, topicSynonyms, unitSynonyms } from "./synonyms.ts";
export { isTiered, topicConfig, topicConfigsError } from "./topic-config.ts";
export { remoteStorageManager, unsupportedFeaturesOf } from "./unsupported-features.ts";
