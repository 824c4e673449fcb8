/** What a node needs to run its servers. */
export { addressKeys } from "./definition/define-server.ts";
export { NodeServers } from "./node/node-servers.ts";
export { checkServerSettings, commonServerKeys, exposedServers, keysOfServer } from "./node/server-plan.ts";
export { flagsOf, type RequestedServers, requestedServersOf } from "./node/start-options.ts";
export { serverTable } from "./server-table.ts";
export { metricsKeys, metricsSettingsOf } from "./settings/metrics-settings.ts";
export { numberOf, type SettingKey } from "./settings/setting-values.ts";
export { tablesLocationKey, tablesRegistryKey } from "./tables-server/definition.ts";
