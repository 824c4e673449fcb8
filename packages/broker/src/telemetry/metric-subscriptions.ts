/**
 * Which metrics clients should push: `client-metrics` resources, each for the clients that satisfy all of its `match`
 * patterns.
 */
import { splitCommaList } from "@samsa/env";
import type { ConfigurationsImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import { crc32c } from "@samsa/protocol/records";
import { RE2JS } from "re2js";

/** A client's properties, by the names used in `match`. */
export type TelemetryClientProperties = ReadonlyMap<string, string>;

export interface MetricSubscription {
  /** Changes with the subscription, so that clients notice. */
  readonly id: number;
  /** Prefixes of metric names; `*` for all. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
}

const allMetrics = "*";
const intervalMsDefault = 300_000;

export function findMetricSubscription(
  client: TelemetryClientProperties,
  configurations: ConfigurationsImage,
): MetricSubscription {
  const metrics = new Set<string>();
  let intervalMs = intervalMsDefault;
  for (const resource of configurations.resources()) {
    if (resource.resourceType !== configResourceType["client-metrics"]) continue;
    const { properties } = resource;
    if (!splitCommaList(properties.get("match")).every((pattern) => isMatch(client, pattern))) continue;
    for (const name of splitCommaList(properties.get("metrics"))) metrics.add(name);
    intervalMs = Math.min(intervalMs, Number(properties.get("interval.ms") ?? intervalMsDefault));
  }
  const requested = metrics.has(allMetrics) ? [allMetrics] : [...metrics].sort();
  return { id: crc32c(Buffer.from(JSON.stringify([requested, intervalMs]))) | 0, metrics: requested, intervalMs };
}

/** By image, which never changes: each new connection checks it. */
const subscribed = new WeakMap<ConfigurationsImage, boolean>();

/** Whether any client may have a metrics subscription. */
export function hasMetricSubscriptions(configurations: ConfigurationsImage): boolean {
  const known = subscribed.get(configurations);
  if (known !== undefined) return known;
  const found = [...configurations.resources()].some(
    (resource) =>
      resource.resourceType === configResourceType["client-metrics"] &&
      splitCommaList(resource.properties.get("metrics")).length > 0,
  );
  subscribed.set(configurations, found);
  return found;
}

/** For example `client_id=shop-.*`; the pattern must match the whole property. */
function isMatch(client: TelemetryClientProperties, pattern: string): boolean {
  const [key = "", expression = ""] = pattern.split("=").map((part) => part.trim());
  try {
    return RE2JS.compile(expression).matches(client.get(key) ?? "");
  } catch {
    // Expressions that could take more than linear time are not supported, and match nothing.
    return false;
  }
}
