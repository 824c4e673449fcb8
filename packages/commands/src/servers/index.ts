export { describeServers } from "./cluster-servers.ts";
export { tokenIn } from "./token-login.ts";
