/** `npm run bench -- reads`: the CPU of SELECTs over stored tables, as ratios to PostgreSQL with its defaults. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { choose, parseCount, parseOrExit } from "../arguments.ts";
import {
  type Baseline,
  type BenchmarkResult,
  compareWithLimits,
  formatFigures,
  formatMarkdownReport,
} from "../report.ts";
import { compareLiveQuery } from "./live-orders.ts";
import { type Load, measureRead, psql, type Servers, startServers } from "./servers.ts";
import { createSearchIndex, loadTracker, type Read, readsOf, updateTracker } from "./tracker.ts";

const parts = ["loaded", "updated", "search", "live"] as const;
const usage = `npm run bench -- reads [--rows 100000,1000000] [--parts ${parts.join()}] [--rounds 3] [--short]`;
const postgresql: Baseline = { key: "postgresql", title: "PostgreSQL 15" };
/** V8 needs some thousand runs of a statement before it has optimized all code. */
const warmUpSeconds = { "some rows": 3, "whole tables": 1 };
const comparedChoices = 5;
/** A live query first reads 100,000 rows in vain, before it becomes a temporary view. */
const liveRowsMin = 500_000;

interface Options {
  readonly sizes: readonly number[];
  readonly parts: readonly (typeof parts)[number][];
  readonly rounds: number;
  /** It has all sizes and parts. */
  readonly isFull: boolean;
}

export async function runReadsBench(words: string[]): Promise<void> {
  const options = parseOrExit(() => parseOptions(words), usage);
  const machine = `${cpus()[0]?.model}, Node ${process.version}`;
  const lines = [
    "# Reads of stored tables",
    "",
    `Written by \`npm run bench -- reads\`. The servers' CPU, medians of ${options.rounds} rounds, ${machine}.`,
  ];
  for (const rows of options.sizes) {
    const comparisons = await measureSize(rows, options);
    const sectionOf = (format: typeof formatFigures): string[] => [
      "",
      `## ${rows.toLocaleString("en")} rows`,
      ...comparisons.flatMap(({ results, baseline }) => ["", format(results, baseline)]),
    ];
    console.log(sectionOf(formatMarkdownReport).join("\n"));
    lines.push(...sectionOf(formatFigures));
    if (options.isFull) writeFileSync(join(import.meta.dirname, "../../results/reads.md"), `${lines.join("\n")}\n`);
  }
}

function parseOptions(args: string[]): Options {
  const text = { type: "string" } as const;
  const { values } = parseArgs({
    args,
    options: { rows: text, parts: text, rounds: text, short: { type: "boolean" } },
  });
  const { rows = values.short ? "100000" : "100000,1000000", rounds = values.short ? "1" : "3" } = values;
  return {
    sizes: rows.split(",").map((each) => parseCount("rows", each, 20_000)),
    parts: choose(parts, values.parts),
    rounds: parseCount("rounds", rounds, 1),
    isFull: !values.short && values.rows === undefined && values.parts === undefined,
  };
}

async function measureSize(
  rows: number,
  { parts, rounds }: Options,
): Promise<{ results: readonly BenchmarkResult[]; baseline: Baseline }[]> {
  await using stack = new AsyncDisposableStack();
  const servers = await startServers(stack);
  const results: BenchmarkResult[] = [];
  const compare = async (reads: readonly Read[]): Promise<void> => {
    for (const read of reads) results.push(await compareRead(servers, read, rounds));
  };
  const { loaded, updated, search } = readsOf(rows);
  if (parts.some((part) => part !== "live")) await loadTracker(servers, rows);
  if (parts.includes("loaded")) await compare(loaded);
  if (parts.includes("updated")) await updateTracker(servers, rows).then(() => compare(updated));
  if (parts.includes("search")) await createSearchIndex(servers).then(() => compare([search]));
  const live = parts.includes("live") && rows >= liveRowsMin ? await compareLiveQuery(servers, rows) : undefined;
  if ([...results, ...(live?.results ?? [])].some(({ verdict }) => verdict === "missed")) process.exitCode = 1;
  return [{ results, baseline: postgresql }, ...(live ? [live] : [])];
}

async function compareRead({ samsa, postgres }: Servers, read: Read, roundCount: number): Promise<BenchmarkResult> {
  const { work, text, choices, extent, needed, aim } = read;
  const count = extent === "some rows" ? Math.min(choices, comparedChoices) : 1;
  const texts = Array.from({ length: count }, (_, at) => text.replace(":n", `'${(7 + at * 7919) % choices}'`)).join(
    ";",
  );
  const expected = await psql(postgres, texts);
  assert.notEqual(expected, "", work);
  assert.equal(await psql(samsa, texts), expected, work);
  const load: Load = {
    script: `\\set n random(0, ${choices - 1})\n${text};\n`,
    clients: extent === "some rows" ? 4 : 1,
    seconds: 1,
  };
  const [unit, microseconds] = extent === "some rows" ? ["µs", 1] : ["ms", 1000];
  await measureRead(samsa, { ...load, seconds: warmUpSeconds[extent] });
  const rounds: Map<string, Map<string, number>>[] = [];
  while (rounds.length < roundCount) {
    const round = new Map<string, Map<string, number>>();
    for (const [key, server] of Object.entries({ samsa, [postgresql.key]: postgres }))
      round.set(key, new Map([[work, (await measureRead(server, load)) / microseconds]]));
    rounds.push(round);
  }
  const [result] = compareWithLimits(rounds, { [work]: { work, unit, ratio: { needed, aim } } }, postgresql);
  assert(result !== undefined, work);
  console.error(`After ${Math.round(process.uptime())} s, ${work}: ${result.ratio.toFixed(2)} ×`);
  return result;
}
