/** Connect workers, for other programs than the command line. */

export { type ServerAccess, serverUrl } from "../sql-prompt/server-request.ts";
export {
  type Config,
  ConnectService,
  type ListedConnector,
  type PluginSetting,
  pluginPath,
  WorkerResponseError,
} from "./connect-service.ts";
export { failureReasonsOf, oldestUnwrittenRecordAgeMs, workersOf, worstConnectorState } from "./connector-state.ts";
