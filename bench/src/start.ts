/** `npm run bench -- start`: how soon a new node takes a record, and its memory then, beside Apache Kafka. */
import { parseArgs } from "node:util";
import { install } from "@samsa/interop-tests/install";
import { choose, parseOrExit } from "./arguments.ts";
import { bundleSamsa, inTurns, printComparisons } from "./beside-kafka.ts";
import { type BrokerName, programOf, wholeBrokerNames } from "./broker-names.ts";
import { type Measurements, measureOnOneBroker } from "./broker-turn.ts";
import { writeResults } from "./results.ts";
import type { BenchmarkRow } from "./rows.ts";

const rows: Readonly<Record<string, BenchmarkRow>> = {
  start: { work: "start to the first acknowledged produce", unit: "s", own: { needed: 0.5, aim: 0.25 } },
  memory: { work: "idle memory", unit: "MB", own: { needed: 120, aim: 80 } },
};

const usage = `start takes: --brokers ${wholeBrokerNames.join()}`;

export async function runStartBench(words: readonly string[]): Promise<void> {
  const brokers = parseOrExit(() => {
    const { values } = parseArgs({
      args: [...words],
      options: { brokers: { type: "string", default: "samsa,kafka" } },
    });
    return choose(wholeBrokerNames, values.brokers);
  }, usage);
  if (brokers.includes("kafka")) install(["kafka"]);
  bundleSamsa();
  const rounds = Array.from({ length: 5 }, () => new Map<BrokerName, Measurements>());
  for (const [round, name] of inTurns(brokers, rounds.length)) {
    const { kind, entry } = programOf(name);
    const figures = await measureOnOneBroker(
      kind,
      async (broker, start) => ({ start, memory: broker.memoryMb("VmRSS") }),
      { entry },
    );
    rounds[round]!.set(name, new Map(Object.entries(figures)));
    console.log(`round ${round + 1}: ${name}: ${figures.start.toFixed(2)} s, ${figures.memory.toFixed(0)} MB`);
  }
  const { markdown } = printComparisons("start", rounds, brokers, () => rows);
  if (words.length === 0) writeResults("start", "Start and memory", markdown);
}
