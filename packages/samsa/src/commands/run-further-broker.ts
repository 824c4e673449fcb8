/** The process of a further broker. Its node starts it, and sends it its settings. */
import { dirname } from "node:path";
import { createNode } from "@samsa/broker";
import { createRealWorld } from "@samsa/env";
import { coreOfBroker } from "@samsa/metadata/node-brokers";
import { SidecarServers } from "@samsa/servers";
import { NodeChannel } from "@samsa/servers/cores";
import type { LogWriter } from "@samsa/servers/log-lines";
import { resolveMachineName } from "@samsa/servers/machine-name";
import { watchProcessorUsage } from "@samsa/servers/processor-usage";
import { sendReadyToParent, stopOnSignals } from "@samsa/servers/stop-on-signals";
import { buildNodeConfig, metadataLogDirectory, withShareOfHeap } from "../settings/node-config.ts";
import { validateServerProperties } from "../settings/server-properties.ts";
import { type NodeLogOptions, prepareBrokerProcess, tuneProcessForServing } from "../start/node-process.ts";
import { explainStartFailures } from "../start/start-failure.ts";
import { prepareLogDirectories } from "../storage/prepare-directories.ts";

/** Resolves with the exit code when the broker has stopped. Rejects with `StartError`. */
export async function runFurtherBroker(log: NodeLogOptions, logWriter: LogWriter): Promise<number> {
  const channel = new NodeChannel(createRealWorld({ logger: logWriter }).clock);
  const { settings, clusterId, coreCount, coresWithoutBroker, hasDefaultListeners, siblingToken } = await channel.setup;
  // The first broker has logged the warnings about these settings.
  const { config } = validateServerProperties(settings);
  const logger = logWriter.withFields({ core: coreOfBroker(config.number("node.id")) });
  const unscaled = prepareBrokerProcess({ config, logger, log, hasDefaultListeners, coreCount });
  const servers = new SidecarServers({
    world: unscaled,
    config,
    requested: [],
    folder: dirname(metadataLogDirectory(config)),
    log: { logFormat: log.logFormat, logLevel: log.logLevel },
    howToSet: (setting) => `--override ${setting}`,
    ofNode: { channel, siblingToken },
  });
  const world = { ...unscaled, memoryScale: servers.memoryScale };
  const node = await explainStartFailures(world, config, async () => {
    await prepareLogDirectories(world, config, { formatEmpty: true, configFile: undefined, clusterId });
    const created = await createNode(world, {
      ...withShareOfHeap(buildNodeConfig(config, await resolveMachineName(config)), coreCount),
      ...servers.forNode,
      cores: channel.cores,
      describeProcessor: watchProcessorUsage(coresWithoutBroker),
      comparesDefaults: false,
    });
    await servers.openHealthPort(created);
    const stop = () => servers.stop().then(() => created.stop());
    stopOnSignals(stop, { info: (message) => logger.debug(message), error: (...args) => logger.error(...args) });
    // If the broker has not failed, a signal has stopped its start.
    return created.start().then(
      () => created,
      async (error: unknown) => ((await created.stopped) === undefined ? undefined : Promise.reject(error)),
    );
  });
  if (node === undefined) return 0;
  // The node starts its registry only now, and a table of this broker may need that registry.
  sendReadyToParent();
  tuneProcessForServing();
  await servers.start(node);
  const failure = await node.stopped;
  void servers.stop();
  if (failure !== undefined) logger.error("The broker has shut itself down", { error: failure });
  return failure === undefined ? 0 : 1;
}
