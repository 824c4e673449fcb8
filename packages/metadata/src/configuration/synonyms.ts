/**
 * Broker keys that provide the default of a topic key, and broker keys with the same meaning in another unit. The first
 * one that is set wins.
 */

export interface BrokerConfigSynonym {
  readonly name: string;
  /** Converts from the broker key's unit to the topic key's. */
  readonly multiplier: number;
}

const minuteMs = 60_000;
const hourMs = 3_600_000;

const same = (name: string): BrokerConfigSynonym => ({ name, multiplier: 1 });
const log = (name: string): readonly BrokerConfigSynonym[] => [same(`log.${name}`)];
const cleaner = (name: string): readonly BrokerConfigSynonym[] => [same(`log.cleaner.${name}`)];

/**
 * Topic key → its broker keys, highest precedence first. Topic keys that are missing here have no default on the
 * broker.
 */
export const topicConfigSynonyms: ReadonlyMap<string, readonly BrokerConfigSynonym[]> = new Map([
  ["segment.bytes", log("segment.bytes")],
  ["segment.ms", [same("log.roll.ms"), { name: "log.roll.hours", multiplier: hourMs }]],
  ["segment.jitter.ms", [same("log.roll.jitter.ms"), { name: "log.roll.jitter.hours", multiplier: hourMs }]],
  ["segment.index.bytes", log("index.size.max.bytes")],
  ["flush.messages", log("flush.interval.messages")],
  ["flush.ms", [same("log.flush.interval.ms"), same("log.flush.scheduler.interval.ms")]],
  ["retention.bytes", log("retention.bytes")],
  [
    "retention.ms",
    [
      same("log.retention.ms"),
      { name: "log.retention.minutes", multiplier: minuteMs },
      { name: "log.retention.hours", multiplier: hourMs },
    ],
  ],
  ["max.message.bytes", [same("message.max.bytes")]],
  ["max.decompressed.message.bytes", [same("max.decompressed.message.bytes")]],
  ["index.interval.bytes", log("index.interval.bytes")],
  ["delete.retention.ms", cleaner("delete.retention.ms")],
  ["min.compaction.lag.ms", cleaner("min.compaction.lag.ms")],
  ["max.compaction.lag.ms", cleaner("max.compaction.lag.ms")],
  ["file.delete.delay.ms", log("segment.delete.delay.ms")],
  ["min.cleanable.dirty.ratio", cleaner("min.cleanable.ratio")],
  ["cleanup.policy", log("cleanup.policy")],
  ["unclean.leader.election.enable", [same("unclean.leader.election.enable")]],
  ["min.insync.replicas", [same("min.insync.replicas")]],
  ["compression.type", [same("compression.type")]],
  ["compression.gzip.level", [same("compression.gzip.level")]],
  ["compression.lz4.level", [same("compression.lz4.level")]],
  ["compression.zstd.level", [same("compression.zstd.level")]],
  ["preallocate", log("preallocate")],
  ["message.timestamp.type", log("message.timestamp.type")],
  ["message.timestamp.before.max.ms", log("message.timestamp.before.max.ms")],
  ["message.timestamp.after.max.ms", log("message.timestamp.after.max.ms")],
  ["local.retention.ms", log("local.retention.ms")],
  ["local.retention.bytes", log("local.retention.bytes")],
  ["remote.copy.lag.ms", log("remote.copy.lag.ms")],
  ["remote.copy.lag.bytes", log("remote.copy.lag.bytes")],
]);

const rollKeys = ["log.roll.ms", "log.roll.hours"];
const jitterKeys = ["log.roll.jitter.ms", "log.roll.jitter.hours"];
const retentionKeys = ["log.retention.ms", "log.retention.minutes", "log.retention.hours"];
const equivalent: ReadonlyMap<string, readonly string[]> = new Map([
  ...rollKeys.map((name) => [name, rollKeys] as const),
  ...jitterKeys.map((name) => [name, jitterKeys] as const),
  ...retentionKeys.map((name) => [name, retentionKeys] as const),
  // Not symmetric: the scheduler's interval is a separate key that is only used as a default here.
  ["log.flush.interval.ms", ["log.flush.interval.ms", "log.flush.scheduler.interval.ms"]],
]);

/** Keys that can also be set per SASL mechanism: listener.name.<listener>.<mechanism>.<key>. */
const mechanismKeys = [
  "sasl.jaas.config",
  "sasl.login.callback.handler.class",
  "sasl.login.class",
  "sasl.server.callback.handler.class",
  "connections.max.reauth.ms",
];

/**
 * Returns the key that `listener.name.<listener>.<key>` or `listener.name.<listener>.<mechanism>.<key>` overrides, or
 * undefined if the name has another form.
 */
export function stripListenerPrefix(name: string): string | undefined {
  const base = /^listener\.name\.[^.]*\.(.*)$/.exec(name)?.[1];
  const ofTokens = /^oauthbearer\.(sasl\..*)$/.exec(base ?? "")?.[1];
  return mechanismKeys.find((key) => base?.endsWith(`.${key}`)) ?? ofTokens ?? base;
}

/** Returns the broker keys with the same meaning, including `name`, highest precedence first. */
export function timeUnitSynonyms(name: string): readonly string[] {
  return equivalent.get(name) ?? [name];
}

/** Like `timeUnitSynonyms`, but a key of one listener is followed by the key it overrides. */
export function brokerConfigSynonyms(name: string): readonly string[] {
  const base = stripListenerPrefix(name);
  if (base === undefined) return timeUnitSynonyms(name);
  return [name, base];
}
