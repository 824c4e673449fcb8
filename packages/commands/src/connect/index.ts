/** Connect workers, for other programs than the command line. */

export { type ServerAccess, serverUrl } from "../sql-prompt/server-request.ts";
export {
  type ConnectorConfig,
  ConnectRestClient,
  connectorPath,
  type ListedConnector,
  type PluginSetting,
  pluginConfigPath,
  removeConnector,
  WorkerResponseError,
} from "./connect-service.ts";
export {
  connectorFailureReasons,
  countTasksByWorker,
  mostSevereConnectorState,
  oldestUnwrittenRecordAgeMs,
} from "./connector-state.ts";
export { formatSnapshotProgress } from "./connector-table.ts";
export { planCopy } from "./copy-plan.ts";
export { repairSource } from "./repair.ts";
export { connectorsNamed } from "./snapshot-wait.ts";
export { validateConnector } from "./validate-connector.ts";
