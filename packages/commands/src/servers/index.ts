export { describeServers } from "./cluster-servers.ts";
export { parseTokenUserName } from "./token-login.ts";
