/**
 * `npm run bench -- cores`: a node with a broker on each of two cores, beside Apache Kafka with one broker and with two.
 * They take turns at the sweep's requests.
 */
import { parseArgs } from "node:util";
import { install } from "@samsa/interop-tests/install";
import { withSyncs } from "./brokers.ts";
import { type Comparison, measureLz4Rounds, printLz4Comparisons, type Round, sizes } from "./prepared/lz4-rounds.ts";
import { median } from "./report.ts";
import { writeResults } from "./results.ts";
import { LoadedBroker } from "./steady/loaded-broker.ts";

const twoCores = { "samsa.cores": "2" };

const participants = {
  "two cores": () => LoadedBroker.start("samsa", twoCores),
  "two cores, synced": () => LoadedBroker.start("samsa", { ...twoCores, ...withSyncs }),
  "one core": () => LoadedBroker.start("samsa", {}),
  "kafka, one broker": () => LoadedBroker.start("apache-kafka", {}),
  "kafka, two brokers": async () => (await LoadedBroker.start("apache-kafka", {})).withSecondBroker(),
};

const kafka = { key: "kafka", title: "Apache Kafka 4.3.1, the faster of one and two brokers" };

const comparisons: readonly Comparison[] = [
  {
    heading: "Both without syncs",
    own: "two cores",
    rival: kafka,
    limits: { 1: { needed: 1.8, aim: 2.5 }, 10: { needed: 1.5, aim: 2 }, 100: { needed: 1, aim: 2 } },
  },
  {
    heading: "Samsa with its syncs, Apache Kafka without",
    own: "two cores, synced",
    rival: kafka,
    limits: { 10: { needed: 0.7, aim: 1 } },
  },
  {
    heading: "Two cores and one, without syncs",
    own: "two cores",
    rival: { key: "one core", title: "Samsa with one broker" },
    limits: {},
  },
];

/** `--short`: one round without Apache Kafka, which is only printed. */
export async function runCoresBench(words: readonly string[]): Promise<void> {
  const options = { short: { type: "boolean" }, seconds: { type: "string", default: "10" } } as const;
  const { short: isShort = false, seconds } = parseArgs({ args: [...words], options }).values;
  if (!isShort) install(["kafka"]);
  const starts = Object.entries(participants).filter(([key]) => !(isShort && key.startsWith("kafka")));
  const rounds = await measureLz4Rounds(starts, { roundCount: isShort ? 1 : 3, roundMs: 1000 * Number(seconds) });
  if (!isShort) addFasterKafka(rounds);
  const page = printLz4Comparisons("cores", rounds, comparisons.slice(isShort ? -1 : 0));
  if (!isShort) writeResults(["cores", ...words].join(" "), "A broker on each of two cores", page);
}

/** For each size, Apache Kafka gets the setup with the higher median. */
function addFasterKafka(rounds: readonly Round[]): void {
  for (const round of rounds) round.set(kafka.key, new Map());
  for (const size of sizes) {
    const rateOf = (key: string) => median(rounds.map((round) => round.get(key)?.get(`rate ${size}`) ?? Number.NaN));
    const faster =
      rateOf("kafka, one broker") >= rateOf("kafka, two brokers") ? "kafka, one broker" : "kafka, two brokers";
    for (const round of rounds)
      for (const figure of [`rate ${size}`, `cpu ${size}`])
        round.get(kafka.key)?.set(figure, round.get(faster)?.get(figure) ?? Number.NaN);
  }
}
