export { describeServers } from "./cluster-servers.ts";
export { parseTokenUserName } from "./token-login.ts";
export { listeningServer, ServerNotFoundError, serverKinds } from "./find-server.ts";
