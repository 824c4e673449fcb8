/**
 * Configuration of single groups (KIP-848, 932, 1071): the keys must be known, and the values within the bounds that
 * the broker sets for all groups.
 */
import type { BrokerConfig } from "../configuration/broker-config.ts";
import { configKeysOfScope } from "../configuration/keys/config-definition.ts";

/** Group keys `<kind>.<key>` that the broker bounds with `group.<kind>.min.<key>` and `group.<kind>.max.<key>`. */
const boundedKeys = [
  "session.timeout.ms",
  "heartbeat.interval.ms",
  "assignment.interval.ms",
  "record.lock.duration.ms",
  "delivery.count.limit",
  "partition.max.record.locks",
];
const kinds = ["consumer", "share", "streams"];

/** Returns Kafka's message for the first invalid key or value (INVALID_CONFIG), or undefined if all are valid. */
export function groupConfigError(altered: ReadonlyMap<string, string>, broker: BrokerConfig): string | undefined {
  const definition = configKeysOfScope("group");
  for (const [name, text] of altered) {
    const key = definition.get(name);
    if (key === undefined) return `Unknown group config name: ${name}`;
    const { error } = key.parse(text);
    if (error !== undefined) return error;
  }
  return unsupportedError(altered) ?? boundError(altered, broker) ?? heartbeatError(altered, broker);
}

function unsupportedError(altered: ReadonlyMap<string, string>): string | undefined {
  const assignor = altered.get("streams.assignor.name") ?? "sticky";
  if (assignor === "sticky") return undefined;
  return `streams.assignor.name=${assignor} is not supported: sticky is the only assignor.`;
}

/** Group keys that only have an upper bound. */
const highestKeys: readonly (readonly [name: string, highest: string])[] = [
  ["streams.num.standby.replicas", "group.streams.max.standby.replicas"],
  ["streams.num.warmup.replicas", "group.streams.max.warmup.replicas"],
];
const [taskOffsets, taskOffsetsLowest] = [
  "streams.task.offset.interval.ms",
  "group.streams.min.task.offset.interval.ms",
];

function boundError(altered: ReadonlyMap<string, string>, broker: BrokerConfig): string | undefined {
  for (const [name, highest] of highestKeys) {
    const most = broker.number(highest);
    if (Number(altered.get(name) ?? 0) > most) return `${name} must be less than or equal to ${most}`;
  }
  const least = broker.number(taskOffsetsLowest);
  if (Number(altered.get(taskOffsets) ?? least) < least)
    return `${taskOffsets} must be greater than or equal to ${least}`;
  for (const kind of kinds) {
    for (const key of boundedKeys) {
      const name = `${kind}.${key}`;
      const text = altered.get(name);
      if (text === undefined) continue;
      const [lowest, highest] = [`group.${kind}.min.${key}`, `group.${kind}.max.${key}`].map((bound) =>
        broker.number(bound),
      );
      if (Number(text) < (lowest ?? 0) || Number(text) > (highest ?? 0))
        return `${name} must be in the range ${lowest} to ${highest} inclusive.`;
    }
  }
  return undefined;
}

/** The heartbeat interval must be shorter than the session timeout. */
function heartbeatError(altered: ReadonlyMap<string, string>, broker: BrokerConfig): string | undefined {
  for (const kind of kinds) {
    const configured = (key: string) => Number(altered.get(`${kind}.${key}`) ?? broker.number(`group.${kind}.${key}`));
    if (configured("session.timeout.ms") > configured("heartbeat.interval.ms")) continue;
    return `${kind}.session.timeout.ms must be greater than ${kind}.heartbeat.interval.ms`;
  }
  return undefined;
}
