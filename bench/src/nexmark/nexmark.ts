/** `npm run bench -- nexmark`: the queries of Nexmark as materialized views, beside Apache Flink. Progress goes to stderr. */
import { writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import { nexmarkQueries } from "@samsa/interop-tests/nexmark-queries";
import { run as runProgram } from "@samsa/interop-tests/processes";
import { root } from "../brokers.ts";
import { findDifference } from "./check.ts";
import { type EngineName, type Run, stepMsMax, UnsupportedQueryError } from "./engine.ts";
import { Inputs } from "./input.ts";
import { measureLatency } from "./latency.ts";
import { measure } from "./measure.ts";
import { type NexmarkOptions, nexmarkUsage, parseNexmarkOptions } from "./options.ts";
import { formatLatency, formatPage } from "./page.ts";
import { compare, findFailures, type Outcome, type Results } from "./summary.ts";
import { Testbed } from "./testbed.ts";

/** They warm up the code that all queries share. A JVM still gets faster in its fourth job. */
const warmUpQueries: Readonly<Record<EngineName, readonly string[]>> = {
  samsa: ["q0", "q4"],
  flink: ["q0", "q4", "q5", "q17", "q2", "q0"],
  "flink-tuned": ["q0", "q4"],
};

export async function runNexmarkBench(words: readonly string[]): Promise<void> {
  let options: NexmarkOptions;
  try {
    options = parseNexmarkOptions(words);
  } catch (error) {
    console.error(`${error}\n${nexmarkUsage}`);
    process.exit(2);
  }
  install(options.engines.some((engine) => engine !== "samsa") ? ["tables", "flink"] : ["tables"], console.error);
  await runProgram(process.execPath, [join(root, "packages/samsa/tools/bundle.ts")], { timeoutMs: stepMsMax });
  await new Benchmark(options).run();
}

class Benchmark {
  readonly #options: NexmarkOptions;
  readonly #inputs: Inputs;
  readonly #results: Results;
  #testbed: Testbed | undefined;
  #runCount = 0;

  constructor(options: NexmarkOptions) {
    const machine = `${new Date().toISOString().slice(0, 10)}, ${availableParallelism()} cores, Node ${process.versions.node}`;
    const rounds = options.rounds === 1 ? "one round" : `medians of ${options.rounds} rounds`;
    this.#options = options;
    this.#inputs = new Inputs(options.events, options.hasRandomIds);
    this.#results = {
      caption: `${machine}; ${options.events} events${options.hasRandomIds ? " with random ids" : ""}, ${rounds}.`,
      hasRandomIds: options.hasRandomIds,
      runs: [],
      latencies: [],
    };
  }

  async run(): Promise<void> {
    try {
      for (let round = 1; round <= this.#options.rounds; round++) await this.#runRound(round);
    } finally {
      console.log(this.#format(this.#options.isJson ? "json" : "md"));
      for (const failure of findFailures(this.#results)) {
        console.error(`failed: ${failure}`);
        process.exitCode = 1;
      }
      await this.#testbed?.close();
    }
  }

  async #runRound(round: number): Promise<void> {
    const { queries, engines, hasLatency } = this.#options;
    const { runs, latencies } = this.#results;
    for (const query of queries) {
      for (const engine of round % 2 === 1 ? engines : engines.toReversed()) {
        if (runs.some((run) => run.query === query && run.engine === engine && run.status !== "measured")) continue;
        const outcome = await this.#runQuery(this.#createRun(query, engine), round);
        runs.push({ query, engine, round, ...outcome });
        this.#report(round, `${query} on ${engine}: ${formatOutcome(outcome)}`);
      }
    }
    if (!hasLatency) return;
    const testbed = await this.#warmTestbed();
    try {
      latencies.push(await measureLatency(testbed, this.#inputs, round));
      this.#report(round, formatLatency(latencies.slice(-1)));
    } catch (error) {
      runs.push({ query: "latency", engine: "samsa", round, ...(await this.#fail(error)) });
      this.#report(round, `latency: ${error}`);
    }
  }

  async #runQuery(run: Run, round: number): Promise<Outcome> {
    const testbed = await this.#warmTestbed();
    try {
      return await testbed.withWarmQuery(run, async (engine): Promise<Outcome> => {
        const figures = await measure(testbed, engine, run);
        const reason = round === 1 ? await findDifference(testbed.kafka, run) : undefined;
        return reason === undefined ? { status: "measured", figures } : { status: "wrong", reason };
      });
    } catch (error) {
      return error instanceof UnsupportedQueryError
        ? { status: "unsupported", reason: error.message }
        : this.#fail(error);
    }
  }

  /** The query may still be running, so the next one gets new processes. */
  async #fail(error: unknown): Promise<Outcome> {
    await this.#testbed?.close();
    this.#testbed = undefined;
    return { status: "failed", reason: String(error) };
  }

  async #warmTestbed(): Promise<Testbed> {
    if (this.#testbed !== undefined) return this.#testbed;
    const { events, engines, queries } = this.#options;
    const testbed = await Testbed.start(events);
    this.#testbed = testbed;
    for (const engine of queries.length === 0 ? (["samsa"] as const) : engines) {
      for (const query of warmUpQueries[engine]) {
        const run = this.#createRun(query, engine);
        const figures = await testbed.withWarmQuery(run, (started) => measure(testbed, started, run));
        logProgress(`warm-up: ${query} on ${engine}: ${formatOutcome({ status: "measured", figures })}`);
      }
    }
    return testbed;
  }

  #createRun(query: string, engine: EngineName): Run {
    const select = nexmarkQueries[query] ?? "";
    return { id: `run${++this.#runCount}`, engine, query, select, input: this.#inputs.of(select) };
  }

  /** Writes the files after each run, so that an interruption loses nothing. */
  #report(round: number, text: string): void {
    const { rounds, out } = this.#options;
    logProgress(`round ${round} of ${rounds}: ${text}`);
    if (out === undefined) return;
    for (const format of ["md", "json"] as const) writeFileSync(`${out}.${format}`, `${this.#format(format)}\n`);
  }

  #format(format: "md" | "json"): string {
    const results = this.#results;
    if (format === "md") return formatPage(results, this.#options);
    const rounded = (_: string, value: unknown): unknown =>
      typeof value === "number" ? Number(value.toFixed(3)) : value;
    return JSON.stringify(
      { ...results, comparisons: compare(results.runs), failures: findFailures(results) },
      rounded,
      1,
    );
  }
}

function logProgress(text: string): void {
  console.error(`${process.uptime().toFixed(0).padStart(4)} s  ${text}`);
}

function formatOutcome(outcome: Outcome): string {
  if (outcome.status !== "measured") return `${outcome.status}: ${outcome.reason}`;
  const { engineUs, brokerUs, compilerUs, eventsPerSecond, peakMb, topicMb, checkpointMb } = outcome.figures;
  return [
    `${engineUs.toFixed(1)} µs and ${brokerUs.toFixed(1)} in the broker${compilerUs > 0 ? ` (without ${compilerUs.toFixed(1)} for compilers)` : ""}`,
    `${eventsPerSecond.toFixed(0)} events/s`,
    `${peakMb.toFixed(0)} MB of memory`,
    `${(topicMb + checkpointMb).toFixed(1)} MB written`,
  ].join(", ");
}
