/** `npm run bench -- application`: what the views of a shop in PostgreSQL cost, beside 0.10. Progress goes to stderr. */
import { mkdirSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { install } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import { buildCommit } from "../against/earlier-build.ts";
import { releaseCommits } from "../broker-names.ts";
import { root } from "../brokers.ts";
import { type Figures, measure, measurePostgresql } from "./meter.ts";
import {
  type ApplicationOptions,
  applicationUsage,
  type PhaseName,
  parseApplicationOptions,
  type ReleaseName,
} from "./options.ts";
import { type Measurement, summarize } from "./page.ts";
import { Pipeline } from "./pipeline.ts";
import { Shop, shopViews, type ViewSet } from "./shop.ts";

const transactionsPerSecondMax = 200;
const bundleMsMax = 600_000;

export async function runApplicationBench(words: readonly string[]): Promise<void> {
  let options: ApplicationOptions;
  try {
    options = parseApplicationOptions(words);
  } catch (error) {
    console.error(`${error}\n${applicationUsage}`);
    process.exit(2);
  }
  install(["postgres-server"], console.error);
  const { rounds, viewSets, releases } = options;
  if (releases.includes("samsa"))
    await run(process.execPath, [join(root, "packages/samsa/tools/bundle.ts")], { timeoutMs: bundleMsMax });
  const all: Measurement[] = [];
  for (let round = 1; round <= rounds; round++)
    for (const views of viewSets)
      for (const release of round % 2 === 1 ? releases : releases.toReversed()) {
        for await (const result of runPhases(release, views, options)) {
          all.push({ round, views, ...result });
          console.error(`round ${round}: ${summarize(all.slice(-1)).table.split("\n").at(-1)}`);
          writeResults(all, options);
        }
      }
  console.log(writeResults(all, options));
  if (summarize(all).misses.length > 0) process.exitCode = 1;
}

/** Yields a phase only if all views are right after it. */
async function* runPhases(
  release: ReleaseName,
  viewSet: ViewSet,
  { rows, phases, seconds }: ApplicationOptions,
): AsyncGenerator<Omit<Measurement, "round" | "views">, void, undefined> {
  await using stack = new AsyncDisposableStack();
  const [shop, views] = [new Shop(rows), shopViews(viewSet)];
  const commit = releaseCommits[release];
  const entry = commit === undefined ? join(root, "dist/samsa.js") : buildCommit(commit);
  const pipeline = await Pipeline.start(stack, entry, shop.schema, rows);

  async function change(rate: number, durationSeconds: number): Promise<void> {
    const [length, startMs] = [Math.ceil(rate / transactionsPerSecondMax), performance.now()];
    for (let count = 0; count < rate * durationSeconds; count += length) {
      const waitMs = startMs + (1000 * count) / rate - performance.now();
      if (waitMs >= 1) await sleep(waitMs);
      await pipeline.database.unsafe(Array.from({ length }, () => shop.nextChange()).join(";"));
    }
  }

  async function runPhase(phase: PhaseName): Promise<Figures> {
    if (phase === "load") return measure(pipeline, () => pipeline.createViews(views, release));
    if (phase === "idle") return measure(pipeline, () => sleep(1000 * seconds));
    if (phase === "restart") {
      await pipeline.stopSql();
      await change(20, 1);
      return measure(pipeline, () => pipeline.startSql());
    }
    // The warm-up lets V8 compile the code of small steps.
    await change(Number(phase), seconds / 2);
    await pipeline.catchUp();
    return measure(pipeline, () => change(Number(phase), seconds));
  }

  for (const phase of phases) {
    const figures = await runPhase(phase);
    if (phase !== "idle") await pipeline.check(views);
    yield { phase, release, figures };
    if (phase === "load" && release === "samsa")
      yield { phase, release: "PostgreSQL", figures: await measurePostgresql(pipeline, views) };
  }
}

/** Returns the page. */
function writeResults(
  measurements: readonly Measurement[],
  { rows, seconds, rounds, out }: ApplicationOptions,
): string {
  const machine = `${new Date().toISOString().slice(0, 10)}, ${availableParallelism()} cores, Node ${process.versions.node}`;
  const caption = `${machine}; ${rows} rows, phases of ${seconds} s, ${rounds === 1 ? "one round" : `medians of ${rounds} rounds`}.`;
  const { table, misses } = summarize(measurements);
  const page = ["# The views of an application", caption, table, ...misses.map((miss) => `Missed: ${miss}`)].join(
    "\n\n",
  );
  mkdirSync(dirname(out), { recursive: true });
  writeFileSync(`${out}.md`, `${page}\n`);
  writeFileSync(`${out}.json`, `${JSON.stringify({ caption, measurements })}\n`);
  return page;
}
