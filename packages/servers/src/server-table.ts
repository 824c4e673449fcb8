/** The servers of a node: this is the only list. A server comes after those that it uses. */
import { connectServer } from "./connect-server/definition.ts";
import { consoleServer } from "./console/definition.ts";
import type { ServerDefinition } from "./definition/define-server.ts";
import { registryServer } from "./registry-server/definition.ts";
import { sqlServer } from "./sql-server/definition.ts";
import { tablesServer } from "./tables-server/definition.ts";
import { webGatewayServer } from "./web-gateway/definition.ts";

export const serverDefinitions: readonly ServerDefinition[] = [
  registryServer,
  connectServer,
  sqlServer,
  tablesServer,
  webGatewayServer,
  consoleServer,
];
