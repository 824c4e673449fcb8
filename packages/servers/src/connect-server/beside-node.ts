/** Runs a node's Connect worker in a separate process. */
import type { Node } from "@samsa/broker";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { type BesideNodeOptions, runBesideNode } from "../server-setup/run-beside-node.ts";
import { type ConnectSettings, connectHostKey } from "../settings/server-keys.ts";

export interface ConnectBesideOptions extends Pick<BesideNodeOptions, "log" | "world"> {
  readonly settings: ConnectSettings;
  readonly siblingToken: string;
}

/** Returns a function that stops the worker. */
export function runConnectBesideNode(
  node: Node,
  config: BrokerConfig,
  { settings, siblingToken, log, world }: ConnectBesideOptions,
): Promise<() => Promise<void>> {
  const { host, port, ...allowed } = settings;
  return runBesideNode(node, config, {
    server: {
      host,
      port,
      hostKey: connectHostKey,
      clients: "the clients of Kafka Connect",
      remedy: "run samsa connect worker --command-config FILE, which uses a single user",
      siblingToken,
    },
    name: "Connect worker",
    args: [
      "connect",
      "worker",
      ...allowed.files.flatMap((folder) => ["--files", folder]),
      ...allowed.connectors.flatMap((folder) => ["--connectors", folder]),
      ...allowed.webhooks.flatMap((address) => ["--webhooks", address]),
      ...allowed.secretVariables.flatMap((name) => ["--secret-env", name]),
      ...allowed.secretFiles.flatMap((file) => ["--secret-file", file]),
    ],
    log,
    world,
  });
}
