/** `npm run bench -- application`: what the views of a shop in PostgreSQL cost. Progress goes to stderr. */
import { mkdirSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { install } from "@samsa/interop-tests/install";
import { parseOrExit } from "../arguments.ts";
import { type Figures, measure, measurePostgresql } from "./meter.ts";
import {
  type ApplicationOptions,
  applicationUsage,
  type PhaseName,
  parseApplicationOptions,
  type Scenario,
} from "./options.ts";
import { type Measurement, summarize } from "./page.ts";
import { Pipeline } from "./pipeline.ts";
import { baseline, prepareRelease, type Release } from "./releases.ts";
import { Shop, shopViews, tableNames } from "./shop.ts";
import { subscribe, subscriberIndexes } from "./subscribers.ts";

const transactionsPerSecondMax = 200;

export async function runApplicationBench(words: readonly string[]): Promise<void> {
  const options = parseOrExit(() => parseApplicationOptions(words), applicationUsage);
  install(["postgres-server"], console.error);
  const all: Measurement[] = [];
  for (let round = 1; round <= options.rounds; round++)
    for (const scenario of options.scenarios)
      for (const name of round % 2 === 1 ? scenario.releases : scenario.releases.toReversed()) {
        for await (const result of runPhases(await prepareRelease(name, options.form), scenario, options)) {
          all.push({ round, rows: scenario.rows, views: scenario.views, ...result });
          console.error(`round ${round}: ${summarize(all.slice(-1)).table.split("\n").at(-1)}`);
          writeResults(all, options);
        }
      }
  const { table, misses } = summarize(all);
  console.log(table);
  for (const miss of misses) console.error(`Missed: ${miss}`);
  if (misses.length > 0) process.exitCode = 1;
}

/** Yields a phase only if all views and live queries are right after it. */
async function* runPhases(
  release: Release,
  { rows, views: viewSet, phases }: Scenario,
  { seconds, profileFolder }: ApplicationOptions,
): AsyncGenerator<Pick<Measurement, "phase" | "release" | "figures">, void, undefined> {
  await using stack = new AsyncDisposableStack();
  const [shop, views] = [new Shop(rows), shopViews(viewSet)];
  const pipeline = await Pipeline.start(stack, { release, tables: tableNames, schema: shop.schema, profileFolder });
  let checkSubscribers: (() => Promise<void>) | undefined;

  async function change(rate: number, durationSeconds: number): Promise<void> {
    const [length, startMs] = [Math.ceil(rate / transactionsPerSecondMax), performance.now()];
    for (let count = 0; count < rate * durationSeconds; count += length) {
      const waitMs = startMs + (1000 * count) / rate - performance.now();
      if (waitMs >= 1) await sleep(waitMs);
      await pipeline.database.unsafe(Array.from({ length }, () => shop.nextChange()).join(";"));
    }
  }

  async function runPhase(phase: PhaseName): Promise<Figures> {
    const profiled = (work: () => Promise<unknown>): Promise<Figures> =>
      pipeline.profile(`${viewSet}-${phase}`, () => measure(pipeline, work));
    if (phase === "snapshot") return profiled(() => pipeline.takeSnapshot(rows));
    if (phase === "load") {
      await pipeline.importTables();
      return profiled(async () => {
        await pipeline.storeTables(viewSet === "live" ? subscriberIndexes : []);
        await pipeline.createViews(views);
      });
    }
    if (viewSet === "live" && checkSubscribers === undefined) {
      // The check needs them.
      await pipeline.database.unsafe(subscriberIndexes.join(""));
      checkSubscribers = await subscribe(stack, pipeline);
    }
    if (phase === "idle") {
      await pipeline.settle();
      return profiled(() => sleep(1000 * seconds));
    }
    if (phase === "restart") {
      await pipeline.stopSql();
      await change(20, 1);
      return profiled(() => pipeline.startSql());
    }
    // The warm-up lets V8 compile the code of small steps.
    await change(Number(phase), seconds / 2);
    await pipeline.catchUp();
    const figures = await profiled(() => change(Number(phase), seconds));
    const writingSeconds = (figures.seconds ?? Number.NaN) - (figures.lagSeconds ?? Number.NaN);
    return { ...figures, changesPerSecond: (Number(phase) * seconds) / writingSeconds };
  }

  for (const phase of phases) {
    const figures = await runPhase(phase);
    if (phase !== "snapshot" && phase !== "idle") await Promise.all([pipeline.check(views), checkSubscribers?.()]);
    yield { phase, release: release.name, figures };
    if (phase === "load" && release.name === "samsa" && views.size > 0)
      yield { phase, release: "PostgreSQL", figures: await measurePostgresql(pipeline, views) };
  }
}

/** The files are published, so they leave out the earlier release and the limits. */
function writeResults(all: readonly Measurement[], { seconds, rounds, form, out }: ApplicationOptions): void {
  const measurements = all.filter(({ release }) => !release.startsWith(baseline));
  const machine = `${new Date().toISOString().slice(0, 10)}, ${availableParallelism()} cores, Node ${process.versions.node}`;
  const caption = `${machine}; from the ${form}, phases of ${seconds} s, ${rounds === 1 ? "one round" : `medians of ${rounds} rounds`}.`;
  const page = ["# The views of an application", caption, summarize(measurements).table].join("\n\n");
  mkdirSync(dirname(out), { recursive: true });
  writeFileSync(`${out}.md`, `${page}\n`);
  writeFileSync(`${out}.json`, `${JSON.stringify({ caption, measurements })}\n`);
}
