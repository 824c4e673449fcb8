/** Runs a node's schema registry in a separate process. */
import type { Node } from "@samsa/broker";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import { type BesideNodeOptions, runBesideNode } from "../server-setup/run-beside-node.ts";
import { type BesideSettings, registryHostKey } from "../settings/server-keys.ts";

export interface RegistryBesideOptions extends Pick<BesideNodeOptions, "log" | "world"> {
  readonly settings: BesideSettings;
  readonly siblingToken: string;
}

/** Returns a function that stops the registry. */
export function runRegistryBesideNode(
  node: Node,
  config: BrokerConfig,
  { settings, siblingToken, log, world }: RegistryBesideOptions,
): Promise<() => Promise<void>> {
  return runBesideNode(node, config, {
    server: {
      ...settings,
      hostKey: registryHostKey,
      clients: "the clients of a schema registry",
      remedy: "run samsa registry --command-config FILE, which uses a single user",
      siblingToken,
    },
    name: "schema registry",
    args: ["registry"],
    log,
    world,
  });
}
