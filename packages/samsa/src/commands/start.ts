/**
 * `samsa start [server.properties] [--override key=value …] [--from-environment]`: one node in the foreground until a
 * signal stops it.
 */

import { isUserFacingError, StartError } from "@samsa/commands/calling";
import { createRealWorld, type Logger } from "@samsa/env";
import { parseRequestedServers } from "@samsa/servers";
import { furtherBrokerVariable } from "@samsa/servers/cores";
import { createStdoutLogWriter } from "@samsa/servers/log-lines";
import { remoteStorageSettings } from "../settings/remote-storage.ts";
import { coresKey, disklessEnableKey, isDiskless } from "../settings/samsa-keys.ts";
import { parseOverrides } from "../settings/server-properties.ts";
import { loadNodeSettings, type RunNodeOptions, runNode } from "./run-node.ts";

/** The options for servers are read with `parseRequestedServers`. */
export interface StartOptions extends RunNodeOptions {
  /** A number, or `auto`. */
  readonly cores?: string;
  /** The number of nodes; if undefined, one node runs in this process. */
  readonly brokers?: number;
  /** The id of the lost node that this one replaces. */
  readonly replace?: number;
  /** The folder or the bucket for the old segments of tiered topics. */
  readonly remoteStorage?: string;
  /** All data is in remote storage, and the log directory is a cache. */
  readonly diskless?: true;
}

/** Resolves with the exit code when the node has stopped. Throws `StartError` for errors that the user can fix. */
export async function runStartCommand(file: string | undefined, given: StartOptions): Promise<number> {
  const startedMs = performance.now();
  const logger = createStdoutLogWriter(given.logLevel, given.logFormat);
  try {
    if (process.env[furtherBrokerVariable] !== undefined)
      return await (await import("./run-further-broker.ts")).runFurtherBroker(given, logger);
    const request = parseRequestedServers(given);
    const diskless = given.diskless === true ? [`${disklessEnableKey}=true`] : [];
    const cores = given.cores === undefined ? [] : [`${coresKey}=${given.cores}`];
    const override = [...request.overrides, ...(given.override ?? []), ...diskless, ...cores];
    const options = withRemoteStorage({ ...given, override });
    const run = { logger, startedMs, requested: request.names };
    const { brokers, join } = options;
    const isConfigured = (file !== undefined && brokers === undefined) || options.fromEnvironment === true;
    if (options.port !== undefined && isConfigured)
      throw new StartError("--port cannot be combined with a configuration that sets listeners.");
    if (join === undefined && options.controller === true) throw new StartError("--controller requires --join.");
    if (options.replace !== undefined && (join === undefined || brokers !== undefined))
      throw new StartError(
        "--replace requires --join with the address of another node, and replaces one node at a time.",
      );
    if (options.controller === true && options.fromEnvironment === true)
      throw new StartError(
        "With --from-environment, set KAFKA_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE=true instead of --controller.",
      );
    if (join === undefined && options.commandConfig !== undefined)
      throw new StartError("--command-config requires --join.");
    if ((brokers !== undefined || join !== undefined) && isDiskless(new Map(parseOverrides(override))))
      throw new StartError(
        `--diskless cannot be combined with ${join === undefined ? "--brokers" : "--join"}: a diskless node runs alone.`,
      );
    if (brokers !== undefined) {
      const { runLocalBrokers: runBrokers } = await import("./start-brokers.ts");
      return await runBrokers(file, { ...options, brokers }, request, logger);
    }
    if (join === undefined) return await runNode(file, options, run);
    if (isConfigured) return await runNode(file, await joinedOptions(file, { ...options, join }, logger), run);
    const [{ joinRequestFromOptions: joinRequestOf }, { joinCluster }] = await Promise.all([
      import("./start-join.ts"),
      import("../start/join-cluster.ts"),
    ]);
    // The first node of a cluster names itself in this key, and keeps its overrides when it is replaced.
    const kept = options.override?.filter((each) => !each.startsWith("controller.quorum.bootstrap.servers=")) ?? [];
    const joining = { ...options, join, override: kept };
    return await runNode(await joinCluster(createRealWorld({ logger }), joinRequestOf(file, joining)), joining, run);
  } catch (error) {
    // Programs that parse the JSON log read nothing else. For users, the message on standard error is enough.
    if (given.logFormat === "json") logFailure(logger, error);
    throw error;
  }
}

/** Prepares a node that has its own configuration for `--join`, and returns the options of its start. */
async function joinedOptions(
  file: string | undefined,
  options: StartOptions & { readonly join: string },
  logger: Logger,
): Promise<StartOptions> {
  const { joinWithConfiguration } = await import("../start/join-configured.ts");
  const { config } = await loadNodeSettings(file, options);
  if (isDiskless(config.layers.fixed)) throw new StartError("A diskless node runs alone, and cannot use --join.");
  const overrides = await joinWithConfiguration(createRealWorld({ logger }), config, {
    bootstrap: options.join,
    commandConfig: options.commandConfig,
    replaces: options.replace,
    becomesVoter: options.controller === true,
  });
  return { ...options, override: [...(options.override ?? []), ...overrides] };
}

function logFailure(logger: Logger, error: unknown): void {
  if (isUserFacingError(error)) logger.error(error.message);
  else logger.error("The node failed to start", { error });
}

/** The location expands to settings, which each node of a cluster needs. */
function withRemoteStorage(options: StartOptions): StartOptions {
  const { remoteStorage, override = [] } = options;
  if (remoteStorage === undefined) return options;
  const settings = Array.from(remoteStorageSettings(remoteStorage), ([key, value]) => `${key}=${value}`);
  return { ...options, override: [...settings, ...override] };
}
