/** The process of `samsa gateway`: lets web pages use a cluster until a signal stops it. */
import { StartError } from "@samsa/commands/calling";
import { shownAddress } from "@samsa/commands/terminal";
import { createRealWorld, type World } from "@samsa/env";
import { anyOrigin, readOrigins } from "../http-security/allowed-origins.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { logToOutput } from "../process/log-lines.ts";
import { sendReady, stopOnSignals } from "../process/stop-on-signals.ts";
import { reachableHost } from "../settings/machine-name.ts";
import { createWatchServer } from "../watching/watch-requests.ts";
import type { GatewayCommandOptions } from "./command.ts";
import { gatewayMetrics, processMetrics } from "./gateway-metrics.ts";
import { type GatewaySetup, setupOfFiles } from "./gateway-setup.ts";
import { KnownBrokers } from "./known-brokers.ts";
import { sendToNode, setupBesideNode } from "./setup-beside-node.ts";
import { WebGateway } from "./web-gateway.ts";

/** How often the node beside the gateway gets its figures. */
const reportMs = 1000;

/** Resolves when the gateway has stopped. */
export async function runGateway(options: GatewayCommandOptions): Promise<void> {
  process.title = "samsa gateway";
  const logger = logToOutput(options.logLevel, options.logFormat);
  const world = createRealWorld({ logger });
  const { host, port, commandConfig, httpsConfig, bootstrapServer: brokers, besideNode } = options;
  const origins = readOrigins(options.origins ?? []);
  await using setup =
    besideNode === true ? await setupBesideNode() : await setupOfFiles({ brokers, commandConfig, httpsConfig }, world);
  checkAccess(options, origins, setup);
  if (!setup.wantsLogin && !isLoopback(host) && besideNode !== true)
    logger.warn("Other machines can use the cluster through the gateway, because it requires no login");
  const { tls, certificate, wantsLogin, voucher } = setup;
  const known = new KnownBrokers(world.clock, setup.findBrokers);
  const gateway = new WebGateway({
    ...{ world, brokers: known, tls, certificate, origins },
    ...{ wantsLogin, isBehindProxy: options.behindProxy === true, voucher },
    limits: { connectionsMax: options.maxConnections, messageBytesMax: options.maxMessageBytes },
  });
  const bound = await gateway.listen({ host, port }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "EADDRINUSE") throw error;
    throw new StartError(`Port ${port} is in use, perhaps by another gateway. --port NUMBER chooses another.`);
  });
  const closeMetrics = await serveMetrics(options.metrics, gateway);
  const stopped = Promise.withResolvers<void>();
  stopOnSignals(async () => {
    closeMetrics();
    await gateway.close();
    stopped.resolve();
  }, logger);
  const scheme = certificate === undefined ? "ws" : "wss";
  logger.info("Web pages can connect", {
    address: `${scheme}://${shownAddress({ host: reachableHost(host), port: bound })}/kafka`,
    origins: origins.length === 0 ? "pages of this machine" : origins.join(),
    login: wantsLogin,
  });
  if (besideNode === true) report(world, gateway);
  sendReady();
  await stopped.promise;
}

/** Throws `StartError` if strangers would get access, or if passwords would be sent unencrypted. */
function checkAccess(
  { host, behindProxy, besideNode }: GatewayCommandOptions,
  origins: readonly string[],
  { wantsLogin, certificate }: GatewaySetup,
): void {
  if (origins.includes(anyOrigin) && !wantsLogin)
    throw new StartError(
      "The origin * would give every web page access to the cluster, which requires no login. Name the pages, such as https://shop.example.",
    );
  if (!wantsLogin || certificate !== undefined || behindProxy === true || isLoopback(host)) return;
  const remedy =
    besideNode === true
      ? "The node has no certificate. samsa.web.behind.proxy=true is for a proxy that does TLS, samsa.web.host=127.0.0.1 restricts the port to this machine"
      : "--https-config FILE has a certificate, --behind-proxy is for a proxy that does TLS, --host 127.0.0.1 restricts the gateway to this machine";
  throw new StartError(`Passwords of users would be sent unencrypted. ${remedy}.`);
}

/** Sends the figures to the node while they change. */
function report(world: World, gateway: WebGateway): void {
  let sent = "";
  const look = (): void => {
    const { figures } = gateway;
    const text = JSON.stringify(figures);
    if (text !== sent) sendToNode({ kind: "gateway figures", figures });
    sent = text;
    world.clock.setTimer(reportMs, look, { background: true });
  };
  look();
}

/** Returns a function that closes the port. */
async function serveMetrics(address: string | undefined, gateway: WebGateway): Promise<() => void> {
  if (address === undefined) return () => {};
  const url = URL.parse(`http://${/^\d+$/.test(address) ? `127.0.0.1:${address}` : address}`);
  if (url === null || url.port === "")
    throw new StartError(`--metrics ${address} is neither a port nor an address such as 0.0.0.0:9404.`);
  const server = createWatchServer({
    node: {
      async *metrics(figures) {
        yield processMetrics(figures) + gatewayMetrics(gateway.figures);
      },
      clientMetrics: () => undefined,
      reasonsAgainstReadiness: () => [],
    },
    access: { token: undefined, isSecured: false, names: isLoopback(url.hostname) ? [] : undefined },
  });
  await new Promise<void>((resolve, reject) => {
    server.on("error", reject);
    server.listen({ host: url.hostname.replace(/^\[|\]$/g, ""), port: Number(url.port) }, resolve);
  });
  return () => {
    server.close();
    server.closeAllConnections();
  };
}
