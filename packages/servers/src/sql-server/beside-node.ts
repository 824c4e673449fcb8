/** Runs a node's SQL server in a separate process. */
import { resolve } from "node:path";
import type { Node } from "@samsa/broker";
import { type BrokerConfig, logDirectories } from "@samsa/metadata/configuration";
import { type BesideNodeOptions, runBesideNode } from "../server-setup/run-beside-node.ts";
import type { BesideSettings } from "../settings/server-keys.ts";

export interface SqlBesideOptions extends Pick<BesideNodeOptions, "log" | "world"> {
  readonly settings: BesideSettings;
  /** Of the registry beside the same node; undefined if there is none. */
  readonly registry: string | undefined;
  /** The URL of the Connect worker beside the same node; undefined if there is none. */
  readonly connect: string | undefined;
  readonly siblingToken: string;
}

/** Returns a function that stops the server. */
export function runSqlBesideNode(
  node: Node,
  config: BrokerConfig,
  { settings, registry, connect, siblingToken, log, world }: SqlBesideOptions,
): Promise<() => Promise<void>> {
  // Not in a log directory: Kafka allows only partitions there.
  const stateDirectory = resolve(logDirectories(config)[0] ?? "", "..", "samsa-sql");
  return runBesideNode(node, config, {
    server: {
      ...settings,
      hostKey: "samsa.sql.host",
      clients: "SQL's clients",
      remedy: "run samsa sql server --command-config FILE, which uses a single user",
      siblingToken,
    },
    name: "SQL server",
    args: [
      "sql",
      "server",
      "--state-directory",
      stateDirectory,
      ...(registry === undefined ? [] : ["--registry", registry]),
      ...(connect === undefined ? [] : ["--connect", connect]),
    ],
    log,
    world,
  });
}
