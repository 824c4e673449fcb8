/**
 * `npm run bench -- durability`: what it costs that an acknowledged record survives a power failure. Both brokers run
 * with syncs and without, and the four take turns at the sweep's requests.
 */
import { install } from "@samsa/interop-tests/install";
import { withoutSyncs, withSyncs } from "./brokers.ts";
import { type Comparison, measureLz4Rounds, printLz4Comparisons, sizes } from "./prepared/lz4-rounds.ts";
import { writeResults } from "./results.ts";
import { LoadedBroker } from "./steady/loaded-broker.ts";

const roundMs = 4000;

const brokers = [
  { key: "synced", kind: "samsa", settings: withSyncs },
  { key: "unsynced", kind: "samsa", settings: withoutSyncs },
  { key: "kafka synced", kind: "apache-kafka", settings: { "log.flush.interval.messages": "1" } },
  { key: "kafka unsynced", kind: "apache-kafka", settings: {} },
] as const;

const comparisons: readonly Comparison[] = [
  {
    heading: "Both with syncs",
    own: "synced",
    rival: { key: "kafka synced", title: "Apache Kafka 4.3.1 with `flush.messages=1`" },
    limits: { 10: { needed: 8, aim: 12 } },
  },
  {
    heading: "Both without syncs",
    own: "unsynced",
    rival: { key: "kafka unsynced", title: "Apache Kafka 4.3.1" },
    limits: {},
  },
  {
    heading: "Samsa with syncs and without",
    own: "synced",
    rival: { key: "unsynced", title: "Samsa with `samsa.log.sync.enable=false`" },
    limits: Object.fromEntries(sizes.map((size) => [size, { needed: 0.5, aim: 0.8 }])),
  },
];

/** `isShort`: one round without Apache Kafka, which is only printed. */
export async function runDurabilityBench(isShort: boolean): Promise<void> {
  if (!isShort) install(["kafka"]);
  const starts = brokers
    .filter(({ kind }) => !isShort || kind === "samsa")
    .map(({ key, kind, settings }) => [key, () => LoadedBroker.start(kind, settings)] as const);
  const rounds = await measureLz4Rounds(starts, { roundCount: isShort ? 1 : 3, roundMs });
  const page = printLz4Comparisons("durability", rounds, comparisons.slice(isShort ? -1 : 0));
  if (!isShort) writeResults("durability", "The cost of syncs", page);
}
