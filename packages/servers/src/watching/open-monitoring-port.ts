/** Opens the separate port for a node's metrics and health checks, if one is configured. */

import { formatAddress } from "@samsa/commands/terminal";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { isLoopback, metricsRequireToken } from "../http-security/open-listener.ts";
import { locallyReachableHost } from "../settings/machine-name.ts";
import type { MetricsSettings } from "../settings/metrics-settings.ts";
import type { MonitoringOptions } from "./monitoring-server.ts";

/** More than a few monitoring systems need. */
const connectionsMax = 100;

export interface MonitoringPort {
  /** The address that Prometheus scrapes. */
  readonly address: string;
  close(): void;
}

export interface MonitoredNode {
  readonly node: MonitoringOptions["node"];
  readonly config: BrokerConfig;
}

/** Returns undefined if no port is configured. Rejects with the system error if the port cannot be opened. */
export async function openMonitoringPort(
  { port, host, token }: MetricsSettings,
  { node, config }: MonitoredNode,
): Promise<MonitoringPort | undefined> {
  if (port < 0) return undefined;
  const { createMonitoringServer } = await import("./monitoring-server.ts");
  const names = isLoopback(host) ? [] : undefined;
  const server = createMonitoringServer({
    node,
    access: { token, isSecured: metricsRequireToken(config, host), names },
  });
  server.maxConnections = connectionsMax;
  await new Promise<void>((resolve, reject) => {
    // The listener stays registered: later errors, such as EMFILE, concern single connections only.
    server.on("error", reject);
    server.listen({ port, ...(host === "" ? {} : { host }) }, resolve);
  });
  const bound = server.address();
  const boundPort = typeof bound === "object" && bound !== null ? bound.port : port;
  return {
    address: `http://${formatAddress({ host: locallyReachableHost(host), port: boundPort })}/metrics`,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}
