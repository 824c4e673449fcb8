export { describeServers } from "./cluster-servers.ts";
export { ServerNotFoundError, sidecarServerKinds, waitForServer } from "./find-server.ts";
export { parseTokenUserName } from "./token-login.ts";
