/** What a node needs to run its servers. */

export { serverAddressKeys } from "./definition/define-server.ts";
export {
  divideAmongNodes,
  memoryBytesOfFurtherBroker,
  memoryLimitBytesOf,
  memorySetting,
  nodeMemoryVariable,
  processMemoryLimitBytes,
} from "./node/memory-plan.ts";
export { type FurtherBrokersOfNode, SidecarServers } from "./node/node-servers.ts";
export {
  checkServerSettings,
  commonServerSettingKeys,
  listServersWithoutLogin,
  serversKey,
  settingKeysOfServer,
} from "./node/server-plan.ts";
export { formatServerFlags, parseRequestedServers, type RequestedServers } from "./node/start-options.ts";
export { serverDefinitions } from "./server-table.ts";
export { metricsSettingKeys, metricsSettingsOf } from "./settings/metrics-settings.ts";
export { readBooleanSetting, readIntegerSetting, type SettingDefinition } from "./settings/setting-values.ts";
export { tablesLocationKey, tablesLocationRequiredKey, tablesRegistryKey } from "./tables-server/definition.ts";
