/** Lists the routes of the HTTP APIs. Those of the console serve only its own pages. */
import { subscribe } from "node:diagnostics_channel";
import { createConnectServer } from "../../packages/servers/src/connect-server/server.ts";
import { createRegistryServer } from "../../packages/servers/src/registry-server/server.ts";
import { createSqlServer } from "../../packages/servers/src/sql-server/server.ts";
import { createTablesServer } from "../../packages/servers/src/tables-server/server.ts";
import { monitoringPaths } from "../../packages/servers/src/watching/monitoring-paths.ts";
import type { Report } from "./report.ts";

const servers = {
  connect: createConnectServer,
  registry: createRegistryServer,
  sql: createSqlServer,
  tables: createTablesServer,
};

/** The servers never listen, so nothing calls their services. */
const unusedServices = { worker: {}, registry: {}, engine: {}, tables: {}, authenticate: {} } as never;

export async function addRoutes(report: Report): Promise<void> {
  for (const path of monitoringPaths) report.add(`route node ${path}`, "GET");
  let current = "";
  subscribe("fastify.initialization", (message) => {
    const { fastify } = message as { fastify: ReturnType<typeof createSqlServer> };
    // The names of parameters are not visible to clients.
    fastify.addHook("onRoute", ({ method, url }) =>
      report.add(`route ${current} ${url.replace(/:\w+/g, ":")}`, ...[method].flat()),
    );
  });
  for (const [name, create] of Object.entries(servers)) {
    current = name;
    await create(unusedServices).ready();
  }
}
