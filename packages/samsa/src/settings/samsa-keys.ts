/**
 * Samsa's own configuration keys. All begin with `samsa.`, so that Apache Kafka, which ignores unknown keys, accepts
 * the same server.properties. They are read at the start and cannot change while a node runs.
 */

import { auditLevelKey, auditTopicKey } from "@samsa/broker/audit-event";
import { StartError } from "@samsa/commands/calling";
import {
  defaultReplayBytesMax,
  defaultScrubConfig,
  defaultTruncatedBytesMax,
  defaultUnsyncedBytesMax,
  type ScrubConfig,
} from "@samsa/log";
import { balancerEnableKey, balancerKeys } from "@samsa/metadata/balancing";
import { groupsClaimKey, groupsClaimOptionalKey, waitForAllReplicasKey } from "@samsa/metadata/configuration";
import {
  commonServerSettingKeys,
  readBooleanSetting,
  readIntegerSetting,
  type SettingDefinition,
  serverDefinitions,
  settingKeysOfServer,
} from "@samsa/servers";
import { type LogLevel, logLevels } from "@samsa/servers/log-lines";

const scrubIntervalKey = "samsa.log.scrub.interval.ms";
const scrubRateKey = "samsa.log.scrub.max.bytes.per.second";
const sendfileBytesMinKey = "samsa.sendfile.min.bytes";
export const replicationFactorMaxKey = "samsa.default.replication.factor.max";
const unsyncedBytesMaxKey = "samsa.log.unsynced.max.bytes";
const syncEnableKey = "samsa.log.sync.enable";
const replayBytesMaxKey = "samsa.log.replay.max.bytes";
const truncatedBytesMaxKey = "samsa.log.truncated.max.bytes";
const diskReserveKey = "samsa.disk.reserve.bytes";
export const disklessEnableKey = "samsa.diskless.enable";
export const coresKey = "samsa.cores";
export const corePortStepKey = "samsa.cores.port.step";
const disklessIntervalKey = "samsa.diskless.interval.ms";
const checkpointObjectsKey = "samsa.diskless.checkpoint.objects";

const numberKeys = [
  {
    key: corePortStepKey,
    defaultValue: 100,
    lowest: 1,
    description: "The distance between the ports of two cores. With 9092, the second core listens on 9192.",
  },
  {
    key: scrubIntervalKey,
    defaultValue: defaultScrubConfig.intervalMs,
    lowest: -1,
    description:
      "The pause between two rounds of the background scrub; -1 disables it. The first round begins ten minutes after the start, or after the interval if that is shorter.",
  },
  {
    key: scrubRateKey,
    defaultValue: defaultScrubConfig.bytesPerSecondMax,
    lowest: 1,
    description: "The read rate of the scrub, for all log directories together.",
  },
  {
    key: unsyncedBytesMaxKey,
    defaultValue: defaultUnsyncedBytesMax,
    lowest: -1,
    description:
      "Logs are flushed in the background when a log directory has more unsynced bytes, or one partition a sixteenth of them; -1 disables that. It keeps latency steady and is no guarantee of durability.",
  },
  {
    key: replayBytesMaxKey,
    defaultValue: defaultReplayBytesMax,
    lowest: -1,
    description:
      "How many bytes of a log directory the start after a kill or a power failure reads at most. A lower value needs more syncs while the node runs. With -1 the start reads the newest segment of each partition, as in Apache Kafka.",
  },
  {
    key: truncatedBytesMaxKey,
    defaultValue: defaultTruncatedBytesMax,
    lowest: 0,
    description:
      "How many bytes of [truncated records](recovery.md#truncated-records) a log directory keeps. Beyond it, only their offsets are reported.",
  },
  {
    key: diskReserveKey,
    defaultValue: -1,
    lowest: -1,
    description:
      "Producers are refused when the disk of a log directory has less free space. With -1 it is 5 % of the logs and the free space together, and at most 1 GiB. With 0 the disk fills completely.",
  },
  {
    key: sendfileBytesMinKey,
    defaultValue: 64 * 1024,
    lowest: -1,
    description:
      "From this size on, a partition's records in a fetch are sent from their file: with `sendfile`, or in steps over TLS. -1 disables it.",
  },
  {
    key: replicationFactorMaxKey,
    defaultValue: 1,
    lowest: 1,
    description:
      "If `default.replication.factor` is not set, new topics get one replica per node, up to this number, and internal topics at least as many. It is 3 if `samsa start` creates the configuration.",
  },
  {
    key: disklessIntervalKey,
    defaultValue: 250,
    lowest: 0,
    description:
      "The shortest time between two journal objects of a diskless node. A shorter one lowers the latency and raises the number of requests.",
  },
  {
    key: checkpointObjectsKey,
    defaultValue: 1000,
    lowest: 2,
    description: "A diskless node writes a checkpoint after this number of journal objects, or after 256 MB.",
  },
];
const keys = new Map(numberKeys.map((definition) => [definition.key, definition]));

export const samsaNodeSettingKeys: readonly SettingDefinition[] = [
  {
    key: coresKey,
    defaultValue: 1,
    description:
      "The number of [cores on which the node runs a broker](../operate/cores.md), or `auto`. Option: `--cores`.",
  },
  ...numberKeys,
  ...balancerKeys
    .filter(({ key }) => key === balancerEnableKey)
    .map(({ key }) => ({
      key,
      defaultValue: true,
      description:
        "Whether formatting enables [the balancer](../operate/balancer.md) for a new cluster. Afterwards only the cluster-wide setting counts.",
    })),
  {
    key: waitForAllReplicasKey,
    defaultValue: true,
    description:
      "Whether [an election without a clean candidate](recovery.md#elections-without-a-clean-candidate) waits for all replicas, instead of one broker session. Controllers read it. The cluster-wide setting and a topic's override it.",
  },
  {
    key: syncEnableKey,
    defaultValue: true,
    description:
      "Whether the node [syncs what no other machine has](../operate/production.md#a-single-node) before it acknowledges it. With `false`, a power failure loses recent records, jobs, offsets and parts of transactions, as in Apache Kafka.",
  },
  { key: disklessEnableKey, description: "`true` keeps all data in remote storage, like `--diskless`." },
  {
    key: groupsClaimKey,
    description: "The claim of OAuth tokens with the user's groups, which [ACLs can then name](logins.md#groups).",
  },
  {
    key: groupsClaimOptionalKey,
    defaultValue: false,
    description:
      "Whether a token without that claim has no groups. Otherwise [each DENY for a group applies to it](logins.md#tokens-without-the-claim).",
  },
  { key: auditLevelKey, description: "The minimum level of the audit log; by default that of the node's log." },
  {
    key: auditTopicKey,
    description: "A topic that also gets [each administrative change](permissions.md#audit-events), as JSON.",
  },
];

export const samsaKeyNames: readonly string[] = [
  ...samsaNodeSettingKeys,
  ...commonServerSettingKeys,
  ...serverDefinitions.flatMap(settingKeysOfServer),
].map(({ key }) => key);

/** Throws `StartError` if a value is not an integer in range. */
export function scrubConfigOf(settings: ReadonlyMap<string, string>): ScrubConfig {
  const intervalMs = readIntegerSetting(settings, scrubIntervalKey, keys.get(scrubIntervalKey));
  return {
    intervalMs: intervalMs < 0 ? Number.POSITIVE_INFINITY : intervalMs,
    bytesPerSecondMax: readIntegerSetting(settings, scrubRateKey, keys.get(scrubRateKey)),
  };
}

/** Throws `StartError` if the value is not an integer in range. */
export function corePortStepOf(settings: ReadonlyMap<string, string>): number {
  return readIntegerSetting(settings, corePortStepKey, keys.get(corePortStepKey));
}

/** Throws `StartError` if the value is not an integer in range. */
export function truncatedBytesMaxOf(settings: ReadonlyMap<string, string>): number {
  return readIntegerSetting(settings, truncatedBytesMaxKey, keys.get(truncatedBytesMaxKey));
}

/** Throws `StartError` if the value is not an integer in range. */
export function diskReserveBytesOf(settings: ReadonlyMap<string, string>): number {
  return readIntegerSetting(settings, diskReserveKey, keys.get(diskReserveKey));
}

/** Returns undefined if there is no limit. Throws `StartError` if the value is not an integer in range. */
export function unsyncedBytesMaxOf(settings: ReadonlyMap<string, string>): number | undefined {
  const bytes = readIntegerSetting(settings, unsyncedBytesMaxKey, keys.get(unsyncedBytesMaxKey));
  return bytes < 0 ? undefined : bytes;
}

/** Throws `StartError` if the value is neither true nor false. */
export function isSyncEnabledIn(settings: ReadonlyMap<string, string>): boolean {
  return !settings.has(syncEnableKey) || readBooleanSetting(settings, syncEnableKey);
}

/** Like `unsyncedBytesMaxOf`. */
export function replayBytesMaxOf(settings: ReadonlyMap<string, string>): number | undefined {
  const bytes = readIntegerSetting(settings, replayBytesMaxKey, keys.get(replayBytesMaxKey));
  return bytes < 0 ? undefined : bytes;
}

/** Returns undefined if `sendfile` is disabled. Throws `StartError` if the value is not an integer in range. */
export function sendfileBytesMinOf(settings: ReadonlyMap<string, string>): number | undefined {
  const bytes = readIntegerSetting(settings, sendfileBytesMinKey, keys.get(sendfileBytesMinKey));
  return bytes < 0 ? undefined : bytes;
}

/** Throws `StartError` if the value is not an integer in range. */
export function replicationFactorMaxOf(settings: ReadonlyMap<string, string>): number {
  return readIntegerSetting(settings, replicationFactorMaxKey, keys.get(replicationFactorMaxKey));
}

/** Throws `StartError` if the value is neither true nor false. */
export function isDiskless(settings: ReadonlyMap<string, string>): boolean {
  const text = settings.get(disklessEnableKey)?.trim().toLowerCase() ?? "false";
  if (text !== "true" && text !== "false")
    throw new StartError(`Invalid value ${text} for configuration ${disklessEnableKey}: expected true or false`);
  return text === "true";
}

/** Throws `StartError` if a value is not an integer in range. */
export function disklessSettingsOf(settings: ReadonlyMap<string, string>): {
  readonly intervalMs: number;
  readonly checkpointObjects: number;
} {
  return {
    intervalMs: readIntegerSetting(settings, disklessIntervalKey, keys.get(disklessIntervalKey)),
    checkpointObjects: readIntegerSetting(settings, checkpointObjectsKey, keys.get(checkpointObjectsKey)),
  };
}

/** Returns undefined if the audit log has no level of its own. Throws `StartError` if the level is unknown. */
export function auditLogLevelOf(settings: ReadonlyMap<string, string>): LogLevel | undefined {
  const text = settings.get(auditLevelKey)?.trim().toLowerCase();
  const level = logLevels.find((each) => each === text);
  if (text !== undefined && level === undefined)
    throw new StartError(
      `Invalid value ${text} for configuration ${auditLevelKey}: expected one of ${logLevels.join(", ")}`,
    );
  return level;
}
