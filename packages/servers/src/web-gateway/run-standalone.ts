/** Runs the gateway of `samsa gateway`, which finds the brokers of any cluster with a client of its own. */
import { Kafka } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import { clientOptionsFromFile } from "@samsa/commands/connection";
import { createRealWorld } from "@samsa/env";
import { parseAllowedOrigins } from "../http-security/allowed-origins.ts";
import { loadCertificateFromProperties } from "../http-security/certificate-of-file.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { createStdoutLogWriter } from "../process/log-lines.ts";
import { runServer } from "../server-setup/run-server.ts";
import type { ServerSetup } from "../server-setup/setup.ts";
import { createMonitoringServer } from "../watching/monitoring-server.ts";
import type { GatewayCommandOptions } from "./command.ts";
import { checkGatewayAccess, type WebGatewaySettings, webGatewayServer } from "./definition.ts";
import { formatGatewayMetrics, formatProcessMetrics } from "./gateway-metrics.ts";
import { openGateway } from "./open.ts";
import type { WebGateway } from "./web-gateway.ts";

const findMsMax = 5000;
const hint =
  "--https-config FILE has a certificate, --behind-proxy is for a proxy that does TLS, --host 127.0.0.1 restricts the gateway to this machine";

/** Resolves when the gateway has stopped. Rejects if the cluster cannot be reached. */
export async function runStandaloneGateway(options: GatewayCommandOptions): Promise<void> {
  const { host, port, commandConfig, httpsConfig, bootstrapServer: brokers } = options;
  const settings: WebGatewaySettings = {
    origins: parseAllowedOrigins(options.origins ?? []),
    isBehindProxy: options.behindProxy === true,
    connectionsMax: options.maxConnections,
    messageBytesMax: options.maxMessageBytes,
  };
  process.title = webGatewayServer.processTitle;
  const logger = createStdoutLogWriter(options.logLevel, options.logFormat);
  const world = createRealWorld({ logger });
  const own = { ...(commandConfig === undefined ? {} : await clientOptionsFromFile(commandConfig)), brokers };
  const requiresLogin = own.sasl !== undefined;
  const tls = own.tls === true ? {} : own.tls || undefined;
  // With SASL, brokers know users by their logins, whatever certificate the connection has.
  if (!requiresLogin && tls?.cert !== undefined)
    throw new StartError(
      `${commandConfig} has a certificate as its login, so every web page would have the permissions of its user. Connect the gateway to a listener with SASL.`,
    );
  await using kafka = new Kafka({ clientId: "samsa-gateway", allowAutoTopicCreation: false, logger, ...own });
  await kafka.connect();
  const certificate = httpsConfig === undefined ? undefined : await loadCertificateFromProperties(httpsConfig, world);
  checkGatewayAccess(settings, { host, isHttps: certificate !== undefined, requiresLogin, hint });
  if (!requiresLogin && !isLoopback(host))
    logger.warn("Other machines can use the cluster through the gateway, because it requires no login");
  const findBrokers = async () => {
    const { brokers: found } = await kafka.admin().cluster.describe({ timeoutMs: findMsMax });
    return new Map(found.map(({ id, ...address }) => [id, address]));
  };
  const setup: ServerSetup = {
    world,
    host,
    port,
    own,
    certificate,
    hosts: [],
    hostsSetting: "",
    siblings: new Map(),
    users: { connection: () => ({ brokers }), requiresLogin },
  };
  await runServer(webGatewayServer, setup, async (context) => {
    const server = openGateway(context, settings, { findBrokers, tls: tls && (() => tls) });
    const closeMetrics = await serveMetrics(options.metrics, server.gateway);
    return {
      ...server,
      close() {
        closeMetrics();
        return server.close();
      },
    };
  });
}

/** An IPv6 address keeps its brackets. Throws `StartError`. */
export function parseMetricsAddress(text: string): { readonly hostname: string; readonly port: number } {
  const address = /^\d+$/.test(text) ? `127.0.0.1:${text}` : text;
  const url = URL.parse(`http://${address}`);
  // A URL with the scheme http drops the port 80.
  const port = url?.port || URL.parse(`tcp://${address}`)?.port;
  if (url === null || !port)
    throw new StartError(`--metrics ${text} is neither a port nor an address such as 0.0.0.0:9404.`);
  return { hostname: url.hostname, port: Number(port) };
}

/** Returns a function that closes the port. */
async function serveMetrics(address: string | undefined, gateway: WebGateway): Promise<() => void> {
  if (address === undefined) return () => {};
  const { hostname, port } = parseMetricsAddress(address);
  const server = createMonitoringServer({
    node: {
      async *metrics(metrics) {
        yield formatProcessMetrics(metrics) + formatGatewayMetrics(gateway.stats);
      },
      clientMetrics: () => undefined,
      reasonsAgainstReadiness: () => [],
    },
    access: { token: undefined, isSecured: false, names: isLoopback(hostname) ? [] : undefined },
  });
  await new Promise<void>((resolve, reject) => {
    server.on("error", reject);
    server.listen({ host: hostname.replace(/^\[|\]$/g, ""), port }, resolve);
  });
  return () => {
    server.close();
    server.closeAllConnections();
  };
}
