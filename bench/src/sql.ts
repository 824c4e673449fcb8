/**
 * `npm run bench -- sql`: the CPU of a query per row over 100,000 keys, compared with Kafka Streams. Both write every
 * update to the same Apache Kafka.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { install, paths } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import { createBenchTopic, measureOnOneBroker } from "./broker-turn.ts";
import { median } from "./report.ts";

const sides = ["samsa", "kafka-streams"] as const;
type Side = (typeof sides)[number];

const sizes = {
  full: { rounds: 3, records: 4_000_000 },
  quick: { rounds: 1, records: 1_000_000 },
} as const;
const keys = 100_000;
const input = "records";
const runMsMax = 900_000;

export async function runSqlBench(name: keyof typeof sizes): Promise<void> {
  const { rounds, records } = sizes[name];
  install(["kafka", "java-clients"]);
  const measured: Record<Side, number[]> = { samsa: [], "kafka-streams": [] };
  await measureOnOneBroker("apache-kafka", async (broker) => {
    const { bootstrap } = broker.setup;
    await createBenchTopic(broker, input);
    await fill(bootstrap, records);
    for (let round = 1; round <= rounds; round++) {
      for (const side of round % 2 === 1 ? sides : sides.toReversed()) {
        const output = `${side}-${round}`;
        await createBenchTopic(broker, output);
        const each = ((await cpuOf(side, ["count-json", bootstrap, input, output, String(records)])) * 1e6) / records;
        measured[side].push(each);
        console.log(`round ${round}: ${side}: ${each.toFixed(2)} CPU-µs a record`);
      }
    }
  });
  report(median(measured.samsa), median(measured["kafka-streams"]));
  console.log(
    `\n${name} run, ${rounds} rounds of ${records} records, ${cpus()[0]?.model ?? "?"}, Node ${process.version}`,
  );
}

async function fill(brokers: string, records: number): Promise<void> {
  await using kafka = new Kafka({ brokers });
  const producer = kafka.producer();
  // The step has no common divisor with the number of keys: consecutive keys are far apart, and all occur equally
  // often.
  for (let number = 0; number < records; number++) {
    const value = JSON.stringify({
      CITY: `city ${number % 1000}`,
      CENTS: number,
      STATUS: "open",
      NOTE: "n".repeat(40),
    });
    const sent = producer.send(input, { key: `key-${(number * 61_803) % keys}`, value });
    if (number % 10_000 === 0) await sent;
  }
  await producer.flush();
}

/** Measures the CPU time of three quarters of the records, scaled to all of them. */
async function cpuOf(side: Side, what: readonly string[]): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "samsa-bench-streams-"));
  const classPath = `${join(paths.kafkaLibs, "*")}:${paths.javaClients}`;
  const args = [...what, directory];
  try {
    const { stdout } =
      side === "samsa"
        ? await run(process.execPath, [join(import.meta.dirname, "sql-work.ts"), ...args], { timeoutMs: runMsMax })
        : await run("java", ["-Xmx1g", "-cp", classPath, "StreamsCost", ...args], { timeoutMs: runMsMax });
    const [line = ""] = stdout.toString().match(/\{.*\}/) ?? [];
    return JSON.parse(line).cpuSeconds / 0.75;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function report(ours: number, theirs: number): void {
  if (ours > theirs) process.exitCode = 1;
  const verdict = `${(ours / theirs).toFixed(2)} × (needed 1): ${ours > theirs ? "missed" : "reached"}`;
  const title = "`COUNT(*) … GROUP BY` over JSON, every update written";
  console.log("\n| CPU-µs a record | Samsa | Kafka Streams | |\n|---|---|---|---|");
  console.log(`| ${title} | ${ours.toFixed(1)} | ${theirs.toFixed(1)} | ${verdict} |`);
}
