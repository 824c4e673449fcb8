/**
 * The settings that the topics of views and tables need, whatever the defaults of the cluster are: room for large rows,
 * any timestamp, and small segments for compaction. Hosted clusters refuse some values, so several functions try a list
 * of choices, the best first.
 */
import type { CallOptions, Kafka } from "@samsa/client";
import { rowBytesMax } from "../views/stages/change-batches.ts";
import { smallSegments } from "../views/task/shared-store.ts";

type Settings = Readonly<Record<string, string>>;

const sizeKey = "max.message.bytes";
const mebibyte = 1024 * 1024;
const forever = "9223372036854775807";
/** These records have the times of the source's records, which its topic has accepted. */
const anyTime: Settings = { "message.timestamp.before.max.ms": forever, "message.timestamp.after.max.ms": forever };

/** As large as the records of a connector with `profile=copy`. */
export const viewTopicSettings: Settings = { [sizeKey]: String(80 * mebibyte), ...anyTime };

/** Only closed segments are compacted, and a record must fit into a segment. */
const smallestSegments: Settings = { "segment.bytes": String(16 * mebibyte), [sizeKey]: String(16 * mebibyte) };
/** Some hosted clusters allow no more. */
const hostedSize: Settings = { [sizeKey]: String(8 * mebibyte) };
/** A reader that keeps up gets each change. */
export const storedTableLag: Settings = { "min.compaction.lag.ms": "60000" };

/** For the topic that a table owns. It gets the first of these that the cluster allows. */
export function tableTopicSettings(isStored: boolean): Settings[] {
  if (!isStored) return [{ [sizeKey]: String(16 * mebibyte) }, hostedSize];
  const sizes = [smallestSegments, { ...smallSegments, ...hostedSize }, smallSegments];
  return [...sizes.map((each) => ({ ...each, ...storedTableLag })), hostedSize];
}

/**
 * The settings with which the `streams` group would create a changelog. They are part of the topology, which all
 * servers of all releases must agree on.
 */
const declared: Settings = { "cleanup.policy": "compact", "message.timestamp.type": "CreateTime", ...smallSegments };
/** The limits of a new changelog. A record must fit into a segment. */
const initial: Settings = { [sizeKey]: String(50 * mebibyte), ...anyTime };
/** The limits to which a topic can be raised. A producer sends no larger record. */
const widest: Settings = { [sizeKey]: String(100 * mebibyte), "segment.bytes": String(100 * mebibyte), ...anyTime };

/** The room for headers, as between `rowBytesMax` and Kafka's default limit. */
const headroom = { bytesMax: 48_588, share: 0.05 };

/** Creates a view's changelog. If the cluster refuses the settings, the `streams` group creates it with its own. */
export function createViewChangelog(kafka: Kafka, name: string, options: CallOptions): Promise<void> {
  return createChangelog(kafka, name, [initial], options);
}

/** Creates the changelog of a set of stored tables, which are often small and change often. */
export function createTableSetChangelog(kafka: Kafka, name: string, options: CallOptions): Promise<void> {
  return createChangelog(kafka, name, [{ ...initial, ...smallestSegments }, initial], options);
}

async function createChangelog(kafka: Kafka, name: string, choices: Settings[], options: CallOptions): Promise<void> {
  const { topics } = kafka.admin();
  if ((await topics.describe([name], options))[0]?.error?.code !== "UNKNOWN_TOPIC_OR_PARTITION") return;
  for (const choice of choices) {
    const [made] = await topics.tryCreate([{ name, partitions: 1, configs: { ...declared, ...choice } }], options);
    if (!isRefusedSetting(made?.error)) return;
  }
}

/** The value is beyond a limit of the brokers, or a provider forbids the setting. */
export function isRefusedSetting(error: { readonly code: string } | undefined): boolean {
  return error?.code === "INVALID_CONFIG" || error?.code === "POLICY_VIOLATION";
}

/** Raises the limits of an internal topic that has refused a record. Returns false if none could be raised. */
export async function raiseTopicLimits(kafka: Kafka, name: string, options: CallOptions): Promise<boolean> {
  const { configs } = kafka.admin();
  const [found] = await configs.describe([{ type: "topic", name }], { ...options, keys: Object.keys(widest) });
  let isRaised = false;
  // One at a time, because a provider can forbid some of them.
  for (const { name: key, value } of found?.configs ?? []) {
    const wanted = widest[key];
    if (wanted === undefined || Number(value) >= Number(wanted)) continue;
    const [altered] = await configs.alter([{ type: "topic", name, set: { [key]: wanted } }], options);
    isRaised ||= altered?.error === undefined;
  }
  return isRaised;
}

/** Returns the size of the largest row that the view's topic takes. */
export async function fetchRowBytesMax(kafka: Kafka, name: string, options: CallOptions): Promise<number> {
  const [found] = await kafka.admin().configs.describe([{ type: "topic", name }], { ...options, keys: [sizeKey] });
  if (found?.error?.retriable) throw found.error;
  const limit = Number(found?.configs?.[0]?.value ?? Number.NaN);
  return Number.isNaN(limit) ? rowBytesMax : limit - Math.min(headroom.bytesMax, Math.ceil(headroom.share * limit));
}
