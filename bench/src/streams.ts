/**
 * `npm run bench -- streams` and `-- sql`: the CPU of an application per record over 100,000 keys, compared with Kafka
 * Streams, both with the same Apache Kafka.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka } from "@samsa/client";
import { install, paths } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import { createBenchTopic, measureOnOneBroker } from "./broker-turn.ts";
import { median } from "./report.ts";

interface Comparison {
  /** Samsa's program; the Java one is StreamsCost. */
  readonly program: string;
  /** The title of each workload, by its name in both programs. */
  readonly works: Readonly<Record<string, string>>;
  readonly valueFor: (number: number) => string;
  /** The required fraction of Kafka Streams' result. */
  readonly neededShare: number;
}

export const comparisons = {
  streams: {
    program: "streams-work.ts",
    works: { count: "counted, the store on disk, every update written", map: "mapped" },
    valueFor: () => "v".repeat(100),
    neededShare: 0.8,
  },
  sql: {
    program: "sql-work.ts",
    works: { "count-json": "`COUNT(*) … GROUP BY` over JSON, every update written" },
    valueFor: (number) =>
      JSON.stringify({ CITY: `city ${number % 1000}`, CENTS: number, STATUS: "open", NOTE: "n".repeat(40) }),
    neededShare: 1,
  },
} as const satisfies Record<string, Comparison>;

const sides = ["samsa", "kafka-streams"] as const;
type Side = (typeof sides)[number];

const sizes = {
  full: { rounds: 3, records: 4_000_000 },
  quick: { rounds: 1, records: 1_000_000 },
} as const;
const keys = 100_000;
const input = "records";
const runMsMax = 900_000;

export async function runStreamsBench(what: keyof typeof comparisons, name: keyof typeof sizes): Promise<void> {
  const comparison: Comparison = comparisons[what];
  const { rounds, records } = sizes[name];
  install(["kafka", "java-clients"]);
  const measured = new Map<string, number[]>();
  await measureOnOneBroker("apache-kafka", async (broker) => {
    const { bootstrap } = broker.setup;
    await createBenchTopic(broker, input);
    await fill(bootstrap, records, comparison);
    for (let round = 1; round <= rounds; round++) {
      for (const work of Object.keys(comparison.works)) {
        for (const side of round % 2 === 1 ? sides : sides.toReversed()) {
          const output = `${work}-${side}-${round}`;
          await createBenchTopic(broker, output);
          const each =
            ((await cpuOf(side, comparison, [work, bootstrap, input, output, String(records)])) * 1e6) / records;
          const key = `${side} ${work}`;
          measured.set(key, [...(measured.get(key) ?? []), each]);
          console.log(`round ${round}: ${side} ${work}: ${each.toFixed(2)} CPU-µs a record`);
        }
      }
    }
  });
  report(measured, comparison);
  console.log(
    `\n${name} run, ${rounds} rounds of ${records} records, ${cpus()[0]?.model ?? "?"}, Node ${process.version}`,
  );
}

async function fill(brokers: string, records: number, { valueFor }: Comparison): Promise<void> {
  await using kafka = new Kafka({ brokers });
  const producer = kafka.producer();
  // The step has no common divisor with the number of keys: consecutive keys are far apart, and all occur equally
  // often.
  for (let number = 0; number < records; number++) {
    const sent = producer.send(input, { key: `key-${(number * 61_803) % keys}`, value: valueFor(number) });
    if (number % 10_000 === 0) await sent;
  }
  await producer.flush();
}

/** Measures the CPU time of three quarters of the records, scaled to all of them. */
async function cpuOf(side: Side, { program }: Comparison, what: readonly string[]): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), "samsa-bench-streams-"));
  const classPath = `${join(paths.kafkaLibs, "*")}:${paths.javaClients}`;
  const args = [...what, directory];
  try {
    const { stdout } =
      side === "samsa"
        ? await run(process.execPath, [join(import.meta.dirname, program), ...args], { timeoutMs: runMsMax })
        : await run("java", ["-Xmx1g", "-cp", classPath, "StreamsCost", ...args], { timeoutMs: runMsMax });
    const [line = ""] = stdout.toString().match(/\{.*\}/) ?? [];
    return JSON.parse(line).cpuSeconds / 0.75;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function report(measured: ReadonlyMap<string, readonly number[]>, { works, neededShare }: Comparison): void {
  const of = (side: Side, work: string): number => median(measured.get(`${side} ${work}`) ?? []);
  console.log("\n| CPU-µs a record | Samsa | Kafka Streams | |\n|---|---|---|---|");
  for (const [work, title] of Object.entries(works)) {
    const share = of("samsa", work) / of("kafka-streams", work);
    const isReached = share <= neededShare;
    if (!isReached) process.exitCode = 1;
    const verdict = `${share.toFixed(2)} × (needed ${neededShare}): ${isReached ? "reached" : "missed"}`;
    const figures = sides.map((side) => of(side, work).toFixed(1)).join(" | ");
    console.log(`| ${title} | ${figures} | ${verdict} |`);
  }
}
