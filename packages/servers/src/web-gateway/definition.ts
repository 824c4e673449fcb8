/** The gateway for browser clients of a node. */

import type { KafkaNode } from "@samsa/broker";
import { StartError } from "@samsa/commands/calling";
import { splitCommaList } from "@samsa/env";
import { defineServer, type SidecarHookContext, type SidecarNodeHooks } from "../definition/define-server.ts";
import { anyOrigin, parseAllowedOrigins } from "../http-security/allowed-origins.ts";
import { findListenerForBrowsers } from "../http-security/login-listener.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { readBooleanSetting, readIntegerSetting } from "../settings/setting-values.ts";
import type { MessageFromGateway, MessageToGateway } from "./gateway-messages.ts";
import { formatGatewayMetrics } from "./gateway-metrics.ts";
import type { BrokerAddress } from "./known-brokers.ts";
import { defaultGatewayLimits } from "./limits.ts";

export interface WebGatewaySettings {
  /** From `parseAllowedOrigins`; empty for the browser clients of this machine. */
  readonly origins: readonly string[];
  /** A proxy in front does TLS, and forwards browser clients from other machines. */
  readonly isBehindProxy: boolean;
  readonly connectionsMax: number;
  readonly messageBytesMax: number;
}

const originsKey = "samsa.web.origins";
const proxyKey = "samsa.web.behind.proxy";
const connectionsKey = "samsa.web.max.connections";
const messageBytesKey = "samsa.web.max.message.bytes";

export const webGatewayServer = defineServer<WebGatewaySettings>({
  name: "web",
  title: "gateway for web pages",
  folder: "web-gateway",
  processTitle: "samsa gateway",
  defaultPort: 9081,
  webSocketPath: "/kafka",
  flag: "also let web pages use the client",
  options: [
    {
      flags: "--origins <list>",
      description: "comma-separated origins of the web pages that may connect, such as https://shop.example",
      details: "By default only pages on this machine may connect. `*` allows every page, and requires logins.",
      key: originsKey,
      isList: true,
    },
  ],
  keys: [
    {
      key: proxyKey,
      defaultValue: false,
      description: "Whether a proxy in front terminates TLS and forwards browser clients from other machines.",
    },
    {
      key: connectionsKey,
      defaultValue: defaultGatewayLimits.connectionsMax,
      description: "The maximum number of open browser connections.",
    },
    {
      key: messageBytesKey,
      defaultValue: defaultGatewayLimits.messageBytesMax,
      description: "The maximum size of a WebSocket message. The client sends messages of 64 KiB.",
    },
  ],
  actsAsNode: false,
  settings: (properties) => ({
    origins: parseAllowedOrigins(splitCommaList(properties.get(originsKey))),
    isBehindProxy: readBooleanSetting(properties, proxyKey),
    connectionsMax: readIntegerSetting(properties, connectionsKey, {
      defaultValue: defaultGatewayLimits.connectionsMax,
      lowest: 1,
    }),
    messageBytesMax: readIntegerSetting(properties, messageBytesKey, {
      defaultValue: defaultGatewayLimits.messageBytesMax,
      lowest: 1,
    }),
  }),
  access(config, { host }, settings) {
    const listener = findListenerForBrowsers(config, host);
    if (listener === undefined)
      throw new StartError(
        "no listener suits browser clients: they cannot use client certificates, and a node with ACLs accepts anonymous ones only from this machine. Add a listener with SASL",
      );
    const isHttps = listener.withCertificate !== undefined && !isLoopback(host) && !settings.isBehindProxy;
    const hint = `The node has no certificate. ${proxyKey}=true is for a proxy that does TLS, samsa.web.host=127.0.0.1 restricts the port to this machine`;
    checkGatewayAccess(settings, { host, isHttps, requiresLogin: listener.requiresLogin, hint });
    return { listener, isHttps };
  },
  attach,
});

interface Exposure {
  readonly host: string;
  readonly isHttps: boolean;
  readonly requiresLogin: boolean;
  /** How to encrypt passwords. */
  readonly hint: string;
}

/** Throws `StartError` if every browser client would get access, or if passwords would be sent unencrypted. */
export function checkGatewayAccess(
  { origins, isBehindProxy }: WebGatewaySettings,
  { host, isHttps, requiresLogin, hint }: Exposure,
): void {
  if (origins.includes(anyOrigin) && !requiresLogin)
    throw new StartError(
      "The origin * would give every web page access to the cluster, which requires no login. Name the pages, such as https://shop.example.",
    );
  if (requiresLogin && !isHttps && !isBehindProxy && !isLoopback(host))
    throw new StartError(`Passwords of users would be sent unencrypted. ${hint}.`);
}

function attach({ node, access, send }: SidecarHookContext<WebGatewaySettings>): SidecarNodeHooks {
  let metrics: string | undefined;
  return {
    receive(message: MessageFromGateway) {
      if (message.kind === "gateway stats") metrics = formatGatewayMetrics(message.stats);
      else send({ kind: "brokers", addresses: brokersAt(node, access().listener?.name) } satisfies MessageToGateway);
    },
    ended() {
      metrics = undefined;
    },
    metrics: () => metrics,
  };
}

/** The addresses of the running brokers for the clients of this listener. */
function brokersAt(node: KafkaNode, listener: string | undefined): ReadonlyMap<number, BrokerAddress> {
  const addresses = new Map<number, BrokerAddress>();
  for (const { id, endPoints } of node.inspect()?.image.cluster.aliveBrokers() ?? []) {
    const address = endPoints.find(({ name }) => name === listener);
    if (address !== undefined) addresses.set(id, { host: address.host, port: address.port });
  }
  return addresses;
}
