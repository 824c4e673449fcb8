/**
 * Samsa's own configuration keys. All begin with `samsa.`, so that Apache Kafka, which ignores unknown keys, accepts
 * the same server.properties. They are read at the start and cannot change while a node runs.
 */

import { StartError } from "@samsa/commands/calling";
import { defaultScrubConfig, type ScrubConfig } from "@samsa/log";
import { numberOf, serverKeyNames } from "@samsa/servers";
import { type LogLevel, logLevels } from "@samsa/servers/log-lines";

/** -1 disables scrubbing. */
const scrubIntervalKey = "samsa.log.scrub.interval.ms";
const scrubRateKey = "samsa.log.scrub.max.bytes.per.second";
/** -1 disables `sendfile`. */
const sendfileBytesMinKey = "samsa.sendfile.min.bytes";
/**
 * The default replication factor is the number of brokers, up to this maximum, unless `default.replication.factor` is
 * set.
 */
export const replicationFactorMaxKey = "samsa.default.replication.factor.max";
/** The lowest level of the audit log; by default that of the node's log. */
const auditLevelKey = "samsa.audit.level";

const keys = new Map([
  [scrubIntervalKey, { defaultValue: defaultScrubConfig.intervalMs, lowest: -1 }],
  [scrubRateKey, { defaultValue: defaultScrubConfig.bytesPerSecondMax, lowest: 1 }],
  [sendfileBytesMinKey, { defaultValue: 64 * 1024, lowest: -1 }],
  [replicationFactorMaxKey, { defaultValue: 1, lowest: 1 }],
]);

export const ownKeyNames: readonly string[] = [...keys.keys(), auditLevelKey, ...serverKeyNames];

/** Throws `StartError` if a value is not an integer in range. */
export function scrubConfigOf(settings: ReadonlyMap<string, string>): ScrubConfig {
  const intervalMs = numberOf(settings, scrubIntervalKey, keys.get(scrubIntervalKey));
  return {
    intervalMs: intervalMs < 0 ? Number.POSITIVE_INFINITY : intervalMs,
    bytesPerSecondMax: numberOf(settings, scrubRateKey, keys.get(scrubRateKey)),
  };
}

/** Returns undefined if `sendfile` is disabled. Throws `StartError` if the value is not an integer in range. */
export function sendfileBytesMinOf(settings: ReadonlyMap<string, string>): number | undefined {
  const bytes = numberOf(settings, sendfileBytesMinKey, keys.get(sendfileBytesMinKey));
  return bytes < 0 ? undefined : bytes;
}

/** Throws `StartError` if the value is not an integer in range. */
export function replicationFactorMaxOf(settings: ReadonlyMap<string, string>): number {
  return numberOf(settings, replicationFactorMaxKey, keys.get(replicationFactorMaxKey));
}

/** Returns undefined if the audit log has no level of its own. Throws `StartError` if the level is unknown. */
export function auditLevelOf(settings: ReadonlyMap<string, string>): LogLevel | undefined {
  const text = settings.get(auditLevelKey)?.trim().toLowerCase();
  const level = logLevels.find((each) => each === text);
  if (text !== undefined && level === undefined)
    throw new StartError(
      `Invalid value ${text} for configuration ${auditLevelKey}: expected one of ${logLevels.join(", ")}`,
    );
  return level;
}
