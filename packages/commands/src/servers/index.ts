export { describeServers } from "./cluster-servers.ts";
export { listeningServer, ServerNotFoundError, serverKinds } from "./find-server.ts";
export { parseTokenUserName } from "./token-login.ts";
