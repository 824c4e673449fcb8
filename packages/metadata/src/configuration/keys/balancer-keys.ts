/**
 * The settings of the balancer. They are cluster-wide broker settings, because Apache Kafka's controller stores unknown
 * keys for brokers, but refuses them for topics.
 */

export const balancerEnableKey = "samsa.balancer.enable";
/** Written by the balancer itself: the moves and throttles that it has started. */
export const balancerBatchKey = "samsa.balancer.batch";

interface BalancerKey {
  readonly key: string;
  readonly defaultValue: string | number | boolean;
  readonly lowest?: number;
  readonly description: string;
}

const enable = {
  key: balancerEnableKey,
  defaultValue: false,
  description:
    "Whether the balancer moves replicas and leaders. Formatting sets it to true for a new cluster, unless the configuration file sets it to false.",
};
const interval = {
  key: "samsa.balancer.interval.ms",
  defaultValue: 60_000,
  lowest: 100,
  description: "How often the balancer makes a plan. New topics and brokers are balanced after five intervals.",
};
const healAfter = {
  key: "samsa.balancer.heal.after.ms",
  defaultValue: 900_000,
  lowest: -1,
  description: "How long a broker may be offline before its replicas are replaced; -1 disables that.",
};
const throttle = {
  key: "samsa.balancer.throttle.bytes.per.second",
  defaultValue: 20 * 1024 * 1024,
  lowest: 1,
  description: "The rate of copying from and to each broker, in addition to the traffic of the moving partitions.",
};
const excludedTopics = {
  key: "samsa.balancer.excluded.topics",
  defaultValue: "",
  description: "The names of topics that the balancer never changes, separated by commas.",
};
const placedTopics = {
  key: "samsa.balancer.placed.topics",
  defaultValue: "",
  description: "The names of topics of which the balancer only replaces lost replicas, separated by commas.",
};

export const balancerKeys: readonly BalancerKey[] = [
  enable,
  interval,
  healAfter,
  throttle,
  excludedTopics,
  placedTopics,
];

export interface BalancerSettings {
  readonly isEnabled: boolean;
  readonly intervalMs: number;
  /** Infinity if healing is disabled. */
  readonly healAfterMs: number;
  readonly throttleBytesPerSecond: number;
  readonly excludedTopics: readonly string[];
  readonly placedTopics: readonly string[];
}

/** An invalid value, which Apache Kafka's nodes accept, counts as the default. */
export function readBalancerValue(name: string, clusterWide: ReadonlyMap<string, string>): string {
  const value = clusterWide.get(name);
  if (value !== undefined && balancerValueError(name, value) === undefined) return value.trim();
  return String(balancerKeys.find(({ key }) => key === name)?.defaultValue ?? "");
}

export function readBalancerSettings(clusterWide: ReadonlyMap<string, string>): BalancerSettings {
  const text = ({ key }: BalancerKey): string => readBalancerValue(key, clusterWide);
  const names = (key: BalancerKey): string[] =>
    text(key)
      .split(/\s*,\s*/)
      .filter((name) => name !== "");
  const healAfterMs = Number(text(healAfter));
  return {
    isEnabled: text(enable).toLowerCase() === "true",
    intervalMs: Number(text(interval)),
    healAfterMs: healAfterMs < 0 ? Number.POSITIVE_INFINITY : healAfterMs,
    throttleBytesPerSecond: Number(text(throttle)),
    excludedTopics: names(excludedTopics),
    placedTopics: names(placedTopics),
  };
}

export function isBalancerKey(name: string): boolean {
  return name === balancerBatchKey || balancerKeys.some(({ key }) => key === name);
}

/** Returns undefined if the value is valid, or if the key is not the balancer's. */
export function balancerValueError(name: string, value: string): string | undefined {
  const { defaultValue, lowest } = balancerKeys.find(({ key }) => key === name) ?? {};
  const invalid = (expected: string) => `Invalid value ${value} for configuration ${name}: expected ${expected}`;
  if (typeof defaultValue === "boolean" && !/^(true|false)$/i.test(value.trim())) return invalid("true or false");
  if (lowest !== undefined && !(/^-?\d{1,15}$/.test(value.trim()) && Number(value) >= lowest))
    return invalid(`an integer of at least ${lowest}`);
  return undefined;
}
