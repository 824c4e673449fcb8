/**
 * Runs a server beside a node in a process of its own, so that it can neither slow down nor crash the node. The process
 * is restarted when it dies.
 */
import type { ChildProcess } from "node:child_process";
import type { Node } from "@samsa/broker";
import { speaksForItself } from "@samsa/commands/calling";
import type { World } from "@samsa/env";
import type { BrokerConfig } from "@samsa/metadata/configuration";
import type { LogFormat, LogLevel } from "../process/log-lines.ts";
import { samsaProcess } from "../process/node-process.ts";
import { Supervisor } from "../process/supervisor.ts";
import { type ServerBeside, setupForServer } from "./setup-for-server.ts";

export interface ProcessBesideOptions {
  /** As the log names it: "SQL server". */
  readonly name: string;
  /** The words of the command, and its arguments. */
  readonly args: readonly string[];
  readonly log: { readonly logFormat: LogFormat; readonly logLevel: LogLevel };
  readonly world: World;
  /** Called with each process of the server, for further messages. */
  readonly begun?: (child: ChildProcess) => void;
}

export interface BesideNodeOptions extends ProcessBesideOptions {
  readonly server: ServerBeside;
}

/**
 * Returns a function that stops the server. If the server cannot be started, the node keeps running without it, and the
 * log says why.
 */
export async function runBesideNode(
  node: Node,
  config: BrokerConfig,
  { server, ...options }: BesideNodeOptions,
): Promise<() => Promise<void>> {
  const { name, world, begun } = options;
  const setup = await setupForServer(node, config, server, world.files).catch((error: unknown) => {
    if (!speaksForItself(error)) throw error;
    world.logger.warn(`The ${name} could not start: ${error.message}`);
  });
  if (setup === undefined) return () => Promise.resolve();
  const { message, certificate } = setup;
  return keepProcessRunning({
    ...options,
    begun(child) {
      child.send(message, () => {});
      certificate?.sendTo(child);
      begun?.(child);
    },
  });
}

/** Returns a function that stops the server. */
export function keepProcessRunning({
  name,
  args,
  log,
  begun = () => {},
  world: { clock, logger },
}: ProcessBesideOptions): () => Promise<void> {
  const supervisor = new Supervisor({
    clock,
    logger,
    nodes: [1],
    nameOf: () => `The ${name}`,
    start: () =>
      samsaProcess([...args, "--beside-node", "--log-format", log.logFormat, "--log-level", log.logLevel], begun),
    allReady: () => {},
  });
  const ended = supervisor.run();
  return async () => {
    supervisor.stop();
    await ended;
  };
}
