/** `samsa start --join HOST:PORT`: turns the options into a join request. */

import { StartError } from "@samsa/commands/calling";
import { createRealWorld, type Logger } from "@samsa/env";
import { rejectPerNodeKeys } from "../local-cluster/node-settings.ts";
import { parseOverrides } from "../settings/server-properties.ts";
import { joinCluster } from "../start/join-cluster.ts";
import type { StartOptions } from "./start.ts";

const defaultDirectory = "data";

/** Splits a comma-separated list as Kafka does. */
function directoriesIn(list: string): string[] {
  const directories = list.split(",").map((directory) => directory.trim());
  return directories.filter((directory) => directory !== "");
}

/** Returns the path of the configuration file that the node starts with. */
export async function prepareJoinConfig(
  file: string | undefined,
  options: StartOptions & { readonly join: string },
  logger: Logger,
): Promise<string> {
  if (file !== undefined || options.fromEnvironment === true)
    throw new StartError("--join creates the node's configuration itself; use --override to change settings.");
  const overrides = parseOverrides(options.override ?? []);
  rejectPerNodeKeys(overrides.filter(([key]) => !key.endsWith("listeners")));
  return joinCluster(createRealWorld({ logger }), {
    bootstrap: options.join,
    commandConfig: options.commandConfig,
    directories: directoriesIn(overrides.findLast(([key]) => key === "log.dirs")?.[1] ?? defaultDirectory),
    isController: options.controller === true,
    port: options.port,
    overrides,
  });
}
