/** `npm run bench -- start`: how soon a new node takes a record, and its memory then, beside Apache Kafka. */
import { install } from "@samsa/interop-tests/install";
import { compareWithKafka } from "./beside-kafka.ts";
import { measureOnOneBroker } from "./broker-turn.ts";
import { writeResults } from "./results.ts";
import type { BenchmarkRow } from "./rows.ts";

const rows: Readonly<Record<string, BenchmarkRow>> = {
  start: { work: "start to the first acknowledged produce", unit: "s", own: { needed: 0.5, aim: 0.25 } },
  memory: { work: "idle memory", unit: "MB", own: { needed: 120, aim: 80 } },
};

export async function runStartBench(): Promise<void> {
  install(["kafka"]);
  const table = await compareWithKafka({ name: "start", rounds: 5, rows }, (kind) =>
    measureOnOneBroker(
      kind,
      async (broker, start) => new Map(Object.entries({ start, memory: broker.memoryMb("VmRSS") })),
    ),
  );
  writeResults("start", "Start and memory", table);
}
