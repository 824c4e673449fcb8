/**
 * `npm run bench -- streams`: the CPU of an application for a record, with and without its record cache, beside Kafka
 * Streams with its defaults. All use the same node, and the results of each measured run are checked.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { Kafka, text } from "@samsa/client";
import { install, paths } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import { startNode } from "samsa";
import { keepCompilerThreads } from "./cpu.ts";
import { median } from "./report.ts";
import { type Expectation, increment, type Program, writeInput } from "./streams-input.ts";

const titles: Record<Program, string> = { count: "count", hopping: "hopping count", join: "join of streams" };
const programs = Object.keys(titles) as Program[];
const sizes = { full: { rounds: 3, events: 200_000 }, quick: { rounds: 1, events: 100_000 } } as const;
/** The cache has the default size of Kafka Streams' own. */
const sides = [
  { name: "uncached", cacheBytes: 0 },
  { name: "cached", cacheBytes: 10 * 1024 * 1024 },
  { name: "kafka-streams", cacheBytes: undefined },
] as const;
/** The CPU of both engines falls for about this many rounds. */
const warmRounds = 3;
const timeoutMs = 900_000;
const javaOptions = ["-Xmx1g", keepCompilerThreads];

interface Testbed {
  readonly kafka: Kafka;
  readonly brokers: string;
  readonly directory: string;
  readonly classPath: string;
  readonly rounds: number;
  readonly expectations: Record<Program, Expectation>;
}

export async function runStreamsBench(size: keyof typeof sizes): Promise<void> {
  const { rounds, events } = sizes[size];
  install(["kafka"]);
  const directory = mkdtempSync(join(tmpdir(), "samsa-bench-streams-"));
  const classPath = `${join(paths.kafkaLibs, "*")}:${directory}`;
  const node = await startNode({
    properties: {
      "group.initial.rebalance.delay.ms": "0",
      "group.streams.initial.rebalance.delay.ms": "0",
      "group.streams.assignment.interval.ms": "0",
    },
  });
  try {
    await run("javac", [
      "-proc:none",
      "-cp",
      classPath,
      "-d",
      directory,
      join(import.meta.dirname, "../clients/StreamsAuctions.java"),
    ]);
    const brokers = node.bootstrapServers;
    await using kafka = new Kafka({ brokers });
    const expectations = await writeInput(kafka, events);
    const costs: number[][] = [];
    for (const side of sides)
      costs.push(await measure({ kafka, brokers, directory, classPath, rounds, expectations }, side));
    const rows = programs.map((program, index) =>
      reportRow(
        program,
        costs.map((ofSide) => ofSide[index] as number),
      ),
    );
    console.log("\n| CPU-µs a record | Samsa | with the cache | Kafka Streams | |\n|---|--:|--:|--:|---|");
    console.log(rows.join("\n"));
    console.log(
      `\n${size} run, ${rounds} rounds of ${events} events, ${cpus()[0]?.model ?? "?"}, Node ${process.version}`,
    );
  } finally {
    await node.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the median of the CPU-µs for a record, for each program. Rounds of the warm-up are printed in brackets. */
async function measure(
  { kafka, brokers, directory, classPath, rounds, expectations }: Testbed,
  { name, cacheBytes }: (typeof sides)[number],
): Promise<number[]> {
  const jobs = Array.from({ length: warmRounds + rounds }, (_, round) =>
    programs.map((program) => ({
      program,
      topic: `${program}-${name}-${round}`,
      records: expectations[program].records,
    })),
  ).flat();
  await kafka.admin().topics.create(jobs.map(({ topic }) => ({ name: topic, partitions: 1 })));
  const words = [brokers, directory, ...jobs.map(({ program, topic, records }) => `${program},${topic},${records}`)];
  const { stdout } =
    cacheBytes === undefined
      ? await run("java", [...javaOptions, "-cp", classPath, "StreamsAuctions", ...words], { timeoutMs })
      : await run(process.execPath, [join(import.meta.dirname, "streams-work.ts"), String(cacheBytes), ...words], {
          timeoutMs,
        });
  const usedUs = Array.from(stdout.toString().matchAll(/^cpu-us (\d+)/gm), ([, us]) => Number(us));
  assert.equal(usedUs.length, jobs.length);
  const medians: number[] = [];
  for (const program of programs) {
    const own = jobs.filter((job) => job.program === program);
    const costs = own.map((job) => (usedUs[jobs.indexOf(job)] as number) / job.records);
    const written: number[] = [];
    for (const { topic } of own.slice(warmRounds))
      written.push(await checkResults(kafka, topic, program, expectations[program]));
    const figures = costs.map((cost, round) => (round < warmRounds ? `(${cost.toFixed(1)})` : cost.toFixed(1)));
    console.log(`${name} ${program}: ${figures.join(" ")} CPU-µs a record, ${median(written)} results`);
    medians.push(median(costs.slice(warmRounds)));
  }
  return medians;
}

/** Returns the number of records. */
async function checkResults(kafka: Kafka, topic: string, program: Program, { results }: Expectation): Promise<number> {
  const found = new Map<string, number>();
  let count = 0;
  await using consumer = kafka.consumer({ topics: topic, from: "earliest", until: "end", key: text, value: text });
  for await (const { key, value } of consumer) {
    count++;
    if (program === "join") increment(found, `${key} ${value}`);
    else found.set(key, Number(value));
  }
  for (const [key, number] of results)
    if (found.get(key) !== number) assert.fail(`${topic} has ${found.get(key)} for ${key}, not ${number}`);
  assert.equal(found.size, results.size, `${topic} has surplus results`);
  return count;
}

function reportRow(program: Program, costs: readonly number[]): string {
  const [, cached = 0, theirs = 0] = costs;
  const isReached = cached <= theirs;
  if (!isReached) process.exitCode = 1;
  const verdict = `${(cached / theirs).toFixed(2)} × (needed 1): ${isReached ? "reached" : "missed"}`;
  return `| ${titles[program]} | ${costs.map((cost) => cost.toFixed(1)).join(" | ")} | ${verdict} |`;
}
