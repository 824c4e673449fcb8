/**
 * Reads the setup from a file with the settings of Kafka's clients. It may also contain `listeners`,
 * `authentication.method` and `ssl.keystore.*`, as for ksqlDB and Confluent's registry.
 */

import type { KafkaOptions } from "@samsa/client";
import { StartError } from "@samsa/commands/calling";
import { clientOptionsFromFile } from "@samsa/commands/connection";
import { readProperties } from "@samsa/commands/properties";
import type { World } from "@samsa/env";
import { loadCertificateFromProperties } from "../http-security/certificate-of-file.ts";
import { isLoopback } from "../http-security/open-listener.ts";
import { refuseRemovedSettings } from "../settings/removed-settings.ts";
import type { ServerCommandOptions } from "./server-command.ts";
import type { ServerSetup } from "./setup.ts";

const defaultHost = "127.0.0.1";

/** Throws `StartError` if users' passwords would be sent unencrypted over the network. */
export async function serverSetupFromFile(
  options: ServerCommandOptions,
  defaultPort: number,
  world: World,
): Promise<ServerSetup> {
  const { commandConfig: file, bootstrapServer: brokers, host, port, hosts = [], endpoint } = options;
  const common = {
    world,
    siblings: new Map(),
    hostsSetting: "--hosts",
    hosts: endpoint === undefined ? hosts : [...hosts, endpoint.replace(/^\w+:\/\/|\/$/g, "")],
  };
  if (file === undefined)
    return {
      ...common,
      host: host ?? defaultHost,
      port: port ?? defaultPort,
      own: { brokers },
      users: { connection: () => ({ brokers }), requiresLogin: false },
      certificate: undefined,
    };
  const properties = readProperties(file);
  refuseRemovedSettings(properties);
  const own: KafkaOptions = { ...(await clientOptionsFromFile(file)), brokers };
  const listener = listenerIn(properties.get("listeners"), file);
  const address = { host: host ?? listener?.host ?? defaultHost, port: port ?? listener?.port ?? defaultPort };
  const isOpen = own.sasl === undefined || methodIn(properties, file) === "NONE";
  const isEncrypted = listener?.isEncrypted ?? (!isOpen && !isLoopback(address.host));
  if (!isOpen && !isEncrypted && !isLoopback(address.host))
    throw new StartError(
      `Passwords of users would be sent unencrypted. Set listeners=https://${address.host}:${address.port} in ${file}, or use --host 127.0.0.1.`,
    );
  const { sasl: _, ...userOptions } = own;
  return {
    ...common,
    ...address,
    own,
    users: { connection: () => userOptions, requiresLogin: !isOpen },
    certificate: isEncrypted ? await loadCertificateFromProperties(file, world) : undefined,
  };
}

interface Listener {
  readonly host: string;
  readonly port: number;
  readonly isEncrypted: boolean;
}

function listenerIn(text: string | undefined, file: string): Listener | undefined {
  if (text === undefined || text.trim() === "") return undefined;
  const url = URL.parse(text.trim());
  if (url === null || text.includes(",") || !["http:", "https:"].includes(url.protocol))
    throw new StartError(`listeners=${text} in ${file} is not a single address such as https://0.0.0.0:8443.`);
  const isEncrypted = url.protocol === "https:";
  const port = url.port === "" ? (isEncrypted ? 443 : 80) : Number(url.port);
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port, isEncrypted };
}

function methodIn(properties: ReadonlyMap<string, string>, file: string): string {
  const method = (properties.get("authentication.method") ?? "BASIC").trim().toUpperCase();
  if (method === "BASIC" || method === "NONE") return method;
  throw new StartError(`authentication.method=${method} in ${file} is not supported; expected BASIC or NONE.`);
}
