/** The settings of share groups at partition leaders: the group's own, within the broker's limits, or the broker's. */
import { type BrokerConfig, parseDurationMs } from "@samsa/metadata/configuration";
import type { ConfigurationsImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { SharePartitionSettings } from "./partition-state/share-partition.ts";

export interface DeadLetterSettings {
  readonly topic: string;
  /** Whether the copy includes key and value, and not only headers. */
  readonly copiesRecord: boolean;
}

export interface ShareGroupSettings extends SharePartitionSettings {
  readonly isReadCommitted: boolean;
  /** The dead letter topic; undefined if there is none. */
  readonly deadLetters: DeadLetterSettings | undefined;
  /** `share.auto.offset.reset`: where a group starts in a partition that it has not read yet. */
  readonly beginsAt: "earliest" | "latest" | { readonly agoMs: number };
}

export interface ShareSettingsSource {
  broker(): BrokerConfig;
  configurations(): ConfigurationsImage;
  /** Whether the cluster supports dead letter topics (`share.version` 2). */
  hasDeadLetters(): boolean;
}

type Properties = ReadonlyMap<string, string>;

/** Returns a function with a cached result: each fetch needs the settings, and they seldom change. */
export function cachedShareGroupSettings(groupId: string, source: ShareSettingsSource): () => ShareGroupSettings {
  let seen: { readonly broker: BrokerConfig; readonly own: Properties; readonly isNew: boolean } | undefined;
  let settings: ShareGroupSettings | undefined;
  return () => {
    const broker = source.broker();
    const own = source.configurations().properties(configResourceType.group, groupId);
    const isNew = source.hasDeadLetters();
    if (settings === undefined || seen?.broker !== broker || seen.own !== own || seen.isNew !== isNew) {
      seen = { broker, own, isNew };
      settings = settingsFrom(broker, own, isNew);
    }
    return settings;
  };
}

function settingsFrom(broker: BrokerConfig, own: Properties, isNew: boolean): ShareGroupSettings {
  const topic = isNew ? (own.get("errors.deadletterqueue.topic.name") ?? "") : "";
  const bounded = (name: string): number => {
    const text = own.get(`share.${name}`);
    if (text === undefined) return broker.number(`group.share.${name}`);
    const lowest = broker.number(`group.share.min.${name}`);
    return Math.min(broker.number(`group.share.max.${name}`), Math.max(lowest, Number(text)));
  };
  return {
    deliveriesMax: bounded("delivery.count.limit"),
    locksMax: bounded("partition.max.record.locks"),
    lockMs: bounded("record.lock.duration.ms"),
    mayRenew: own.get("share.renew.acknowledge.enable") !== "false",
    hasDeadLetters: topic !== "",
    deadLetters:
      topic === ""
        ? undefined
        : { topic, copiesRecord: own.get("errors.deadletterqueue.copy.record.enable") === "true" },
    isReadCommitted: own.get("share.isolation.level")?.toLowerCase() === "read_committed",
    beginsAt: beginningOf(own.get("share.auto.offset.reset") ?? "latest"),
  };
}

/** Parses, for example, `by_duration:PT1H30M`; the value was validated when it was set. */
function beginningOf(text: string): ShareGroupSettings["beginsAt"] {
  if (text === "earliest") return "earliest";
  const agoMs = text.startsWith("by_duration:") ? parseDurationMs(text.slice("by_duration:".length)) : undefined;
  return agoMs === undefined ? "latest" : { agoMs };
}
