/** Prepares a process for a broker: the first broker of a node, or a further one. */

import { resolve } from "node:path";
import { auditTrailLoggerName } from "@samsa/broker/audit-event";
import { createRealWorld, type Logger, type World } from "@samsa/env";
import { withIpv6Loopback } from "@samsa/env/platform";
import { auditLoggerName, type BrokerConfig, configuredLogDirectories } from "@samsa/metadata/configuration";
import { coreOfBroker } from "@samsa/metadata/node-brokers";
import type { LogFormat, LogLevel, LogWriter } from "@samsa/servers/log-lines";
import { usableCores } from "../cores/usable-cores.ts";
import { growDescriptorTable } from "../process/descriptor-table.ts";
import { setV8FlagsForServer } from "../process/engine-flags.ts";
import { startHeapHeadroomTuning } from "../process/heap-headroom.ts";
import { auditLogLevelOf } from "../settings/samsa-keys.ts";

export interface NodeLogOptions {
  readonly logFormat: LogFormat;
  readonly logLevel: LogLevel;
  /** Applies to the audit log only. */
  readonly auditLevel?: LogLevel;
}

interface BrokerProcess {
  readonly config: BrokerConfig;
  readonly logger: LogWriter;
  readonly log: NodeLogOptions;
  readonly hasDefaultListeners: boolean;
  /** The number of the node's brokers. */
  readonly coreCount: number;
}

export function prepareBrokerProcess({ config, logger, log, hasDefaultListeners, coreCount }: BrokerProcess): World {
  nameProcess(config);
  exitOnUnexpectedErrors(logger);
  const auditLevel = log.auditLevel ?? auditLogLevelOf(config.layers.fixed) ?? log.logLevel;
  const world = createRealWorld({
    logger: logger.withLevel(auditLoggerName, auditLevel).withLevel(auditTrailLoggerName, auditLevel),
    cores: Math.max(1, Math.floor(usableCores() / coreCount)),
  });
  return hasDefaultListeners ? { ...world, network: withIpv6Loopback(world.network) } : world;
}

/** Call this when the broker is ready, because it would slow down the start. */
export function tuneProcessForServing(): void {
  setV8FlagsForServer();
  startHeapHeadroomTuning();
  void growDescriptorTable();
}

export function formatLogArguments({ logFormat, logLevel, auditLevel }: NodeLogOptions): string[] {
  const audit = auditLevel === undefined ? [] : ["--audit-level", auditLevel];
  return ["--log-format", logFormat, "--log-level", logLevel, ...audit];
}

/**
 * Puts the log directory into the process title, so that `ps` distinguishes nodes. The title cannot be longer than the
 * original command line.
 */
function nameProcess(config: BrokerConfig): void {
  const id = config.number("node.id");
  const kind = coreOfBroker(id) === 1 ? "node" : "broker";
  process.title = `samsa ${kind} ${id} ${resolve(configuredLogDirectories(config)[0] ?? "")}`;
}

/** After an uncaught error the state of the node is unknown, so it exits at once and recovers at its next start. */
function exitOnUnexpectedErrors(logger: Logger): void {
  const end = (error: unknown) => {
    logger.error("Unexpected error: the node exits without a clean shutdown", { error });
    process.exit(1);
  };
  process.on("uncaughtException", end);
  process.on("unhandledRejection", end);
}
