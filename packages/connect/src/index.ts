export type { ConnectorConfiguration } from "./configuration/connector-configuration.ts";
export {
  buildConfigValidationResult,
  type ConfigValidationResult,
  describePlugin,
} from "./configuration/describe-settings.ts";
export { hasSecretName, isSecretReference, withoutSecrets } from "./configuration/hidden-secrets.ts";
export { keptDefaultsOf } from "./configuration/new-connectors.ts";
export { type ConnectorPlugin, type ListedPlugin, PluginRegistry } from "./configuration/plugins.ts";
export { toPostgresIdentifier } from "./configuration/samsa-defaults.ts";
export { noSecretProviders, type SecretProviders } from "./configuration/secrets.ts";
export { ConnectError, messageWithCauses } from "./connect-error.ts";
export type { ComparedTable, CopiedColumn, StoredRow, TopicTableOpener } from "./connector/rows/comparable.ts";
export { builtInConnectors } from "./connectors/built-in.ts";
export type { WorkerAddress } from "./group/group-messages.ts";
export { NotOwnerError } from "./group/worker-group.ts";
export type { ConfiguredConnector, StringMap, TargetState } from "./storage/configurations.ts";
export { asJsonObject, type JsonObject, toStringMap } from "./storage/json-objects.ts";
export { isProblemNote } from "./storage/notes.ts";
export type { ConnectorOrTaskStatus } from "./storage/statuses.ts";
export type { StorageTopics } from "./storage/storage.ts";
export { type CustomTransform, customTransformPlugin } from "./transforms/custom-transform.ts";
export type { TransformPlugin } from "./transforms/index.ts";
export type { OffsetEntry } from "./worker/connector-offsets.ts";
export { Worker, type WorkerOptions } from "./worker/worker.ts";
export { parseLoggerLevel } from "./worker/worker-loggers.ts";
