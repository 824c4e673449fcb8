/** `samsa start --join HOST:PORT`: turns the options into a join request. */

import { StartError } from "@samsa/commands/calling";
import { rejectPerNodeKeys } from "../local-cluster/node-settings.ts";
import { parseOverrides } from "../settings/server-properties.ts";
import type { JoinRequest } from "../start/join-cluster.ts";
import type { StartOptions } from "./start.ts";

const defaultDirectory = "data";

/** Splits a comma-separated list as Kafka does. */
function directoriesIn(list: string): string[] {
  const directories = list.split(",").map((directory) => directory.trim());
  return directories.filter((directory) => directory !== "");
}

/** Throws `StartError`. */
export function joinRequestFromOptions(
  file: string | undefined,
  options: StartOptions & { readonly join: string },
): JoinRequest {
  if (file !== undefined || options.fromEnvironment === true)
    throw new StartError(
      "--join with --brokers cannot be combined with a configuration file; use --override to change settings.",
    );
  const overrides = parseOverrides(options.override ?? []);
  rejectPerNodeKeys(overrides.filter(([key]) => !key.endsWith("listeners")));
  return {
    bootstrap: options.join,
    commandConfig: options.commandConfig,
    directories: directoriesIn(overrides.findLast(([key]) => key === "log.dirs")?.[1] ?? defaultDirectory),
    isController: options.controller === true,
    replaces: options.replace,
    port: options.port,
    overrides,
  };
}
