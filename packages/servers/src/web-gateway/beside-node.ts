/** Runs the gateway behind a node's port for web pages, in a process of its own. */
import type { Node } from "@samsa/broker";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { CertificateOfNode } from "../http-security/certificate-of-node.ts";
import { listenerForPages } from "../http-security/listener-for-people.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { voucherOf } from "../http-security/voucher-of-node.ts";
import { keepProcessRunning, type ProcessBesideOptions } from "../server-setup/run-beside-node.ts";
import type { WebSettings } from "../settings/web-settings.ts";
import { metricsBeside } from "../watching/metrics-beside.ts";
import type { FromGateway, ToGateway } from "./gateway-messages.ts";
import { gatewayMetrics } from "./gateway-metrics.ts";
import type { Place } from "./known-brokers.ts";

export interface GatewayBesideOptions extends Pick<ProcessBesideOptions, "log" | "world"> {
  readonly settings: WebSettings;
}

const metricsKey = "web";

/** Returns a function that stops the gateway. If pages cannot connect, the log says why. */
export function runGatewayBesideNode(
  node: Node,
  config: BrokerConfig,
  { settings, log, world }: GatewayBesideOptions,
): () => Promise<void> {
  const { host, port, origins, isBehindProxy, connectionsMax, messageBytesMax } = settings;
  const listener = listenerForPages(config, host);
  if (listener === undefined) {
    world.logger.warn(
      "Web pages cannot connect: they have no certificates, and without logins only pages on this machine may use a node with ACLs. Add a listener with SASL",
    );
    return () => Promise.resolve();
  }
  const { name, wantsLogin, isEncrypted, withCertificate } = listener;
  const setup: ToGateway = {
    kind: "gateway setup",
    isHttps: withCertificate !== undefined && !isLoopback(host) && !isBehindProxy,
    ...{ isEncrypted, wantsLogin, voucher: voucherOf(node, config) },
  };
  const certificate = withCertificate === undefined ? undefined : CertificateOfNode.of(node, withCertificate);
  return keepProcessRunning({
    name: "gateway for web pages",
    args: [
      "gateway",
      ...["--host", host, "--port", String(port)],
      ...(origins.length === 0 ? [] : ["--origins", origins.join()]),
      ...(isBehindProxy ? ["--behind-proxy"] : []),
      ...["--max-connections", String(connectionsMax), "--max-message-bytes", String(messageBytesMax)],
    ],
    log,
    world,
    begun(child) {
      const send = (message: ToGateway): void => void (child.connected && child.send(message, () => {}));
      send(setup);
      certificate?.sendTo(child);
      child.on("message", (message: FromGateway) => {
        if (message.kind === "brokers") send({ kind: "brokers", places: placesAt(node, name) });
        else if (message.kind === "gateway figures") metricsBeside.set(metricsKey, gatewayMetrics(message.figures));
      });
      child.once("exit", () => metricsBeside.delete(metricsKey));
    },
  });
}

/** The addresses of the running brokers for the clients of this listener. */
function placesAt(node: Pick<Node, "inspect">, listener: string): ReadonlyMap<number, Place> {
  const places = new Map<number, Place>();
  for (const { id, endPoints } of node.inspect()?.image.cluster.aliveBrokers() ?? []) {
    const place = endPoints.find(({ name }) => name === listener);
    if (place !== undefined) places.set(id, { host: place.host, port: place.port });
  }
  return places;
}
