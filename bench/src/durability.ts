/**
 * `npm run bench -- durability`: what it costs that an acknowledged record survives a power failure. Both brokers run
 * with syncs and without, and the four take turns at the sweep's requests.
 */
import { install } from "@samsa/interop-tests/install";
import { bundleSamsa, inTurns, printComparison } from "./beside-kafka.ts";
import type { Measurements } from "./broker-turn.ts";
import { withoutSyncs, withSyncs } from "./brokers.ts";
import { PageCacheBallast } from "./page-cache-ballast.ts";
import { prepareBatches } from "./prepared/batches.ts";
import { preparedLoad } from "./prepared/loads.ts";
import { geometricMean } from "./report.ts";
import { writeResults } from "./results.ts";
import type { BenchmarkRow } from "./rows.ts";
import { LoadedBroker } from "./steady/loaded-broker.ts";
import { warmUp } from "./warm-up.ts";

const sizes = [1, 10, 100];
const roundMs = 4000;
/** For each size. The JVM's compilers need longer than V8's. */
const warmUpStepMs = { samsa: 700, "apache-kafka": 3000 };

const brokers = [
  { key: "synced", kind: "samsa", settings: withSyncs },
  { key: "unsynced", kind: "samsa", settings: withoutSyncs },
  { key: "kafka synced", kind: "apache-kafka", settings: { "log.flush.interval.messages": "1" } },
  { key: "kafka unsynced", kind: "apache-kafka", settings: {} },
] as const;

/** The limits are those of the rate, by the records in a batch. */
const comparisons = [
  {
    heading: "Both with syncs",
    own: "synced",
    rival: { key: "kafka synced", title: "Apache Kafka 4.3.1 with `flush.messages=1`" },
    limitOf: (size: number) => (size === 10 ? { needed: 8, aim: 12 } : undefined),
  },
  {
    heading: "Both without syncs",
    own: "unsynced",
    rival: { key: "kafka unsynced", title: "Apache Kafka 4.3.1" },
    limitOf: () => undefined,
  },
  {
    heading: "Samsa with syncs and without",
    own: "synced",
    rival: { key: "unsynced", title: "Samsa with `samsa.log.sync.enable=false`" },
    limitOf: () => ({ needed: 0.5, aim: 0.8 }),
  },
];

/** `isShort`: one round without Apache Kafka, which is only printed. */
export async function runDurabilityBench(isShort: boolean): Promise<void> {
  if (!isShort) install(["kafka"]);
  bundleSamsa();
  const loads = sizes.map((size) => preparedLoad(prepareBatches("orders", "lz4", size)));
  using ballast = new PageCacheBallast();
  await using started = new AsyncDisposableStack();
  const nodes: [string, LoadedBroker][] = [];
  for (const { key, kind, settings } of brokers.filter((broker) => !isShort || broker.kind === "samsa")) {
    const node = started.use(await LoadedBroker.start(kind, settings));
    await warmUp(key, async () =>
      geometricMean((await node.measureAtFullSpeed(loads, warmUpStepMs[kind], ballast)).map(({ cpu }) => cpu)),
    );
    nodes.push([key, node]);
  }
  const rounds = Array.from({ length: isShort ? 1 : 3 }, () => new Map<string, Measurements>());
  for (const [round, [key, node]] of inTurns(nodes, rounds.length)) {
    const figures: Measurements = new Map();
    for (const [index, { rate, cpu }] of (await node.measureAtFullSpeed(loads, roundMs, ballast)).entries())
      figures.set(`rate ${sizes[index]}`, rate * 1000).set(`cpu ${sizes[index]}`, cpu);
    rounds[round]?.set(key, figures);
    console.log(`round ${round + 1}: ${key}: ${[...figures].map(([name, value]) => `${name}: ${value.toFixed(2)}`)}`);
  }
  const pages = comparisons.slice(isShort ? -1 : 0).map(({ heading, own, rival, limitOf }) => {
    const compared = rounds.map((round) => new Map(round).set("samsa", round.get(own) as Measurements));
    return `## ${heading}\n\n${printComparison("durability", compared, rowsOf(limitOf), rival).markdown}`;
  });
  if (!isShort) writeResults("durability", "The cost of syncs", pages.join("\n"));
}

function rowsOf(limitOf: (size: number) => BenchmarkRow["ratio"]): Record<string, BenchmarkRow> {
  const rows = sizes.flatMap((size): [string, BenchmarkRow][] => {
    const [work, ratio] = [`batches of ${size}`, limitOf(size)];
    return [
      [`rate ${size}`, { work, unit: "thousand records/s", higherIsBetter: true, ...(ratio && { ratio }) }],
      [`cpu ${size}`, { work, unit: "CPU-µs/record" }],
    ];
  });
  return Object.fromEntries(rows);
}
