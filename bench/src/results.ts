/**
 * The results of full runs, by group of workloads, and the page generated from them: bench/results/results.json,
 * side-by-side.md, side-by-side.svg.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  apacheKafka,
  type Baseline,
  type BenchmarkResult,
  bareLoop,
  compareWithLimits,
  drawSvgReport,
  formatFigures,
} from "./report.ts";
import { limitRows, rows } from "./rows.ts";

const directory = join(import.meta.dirname, "..", "results");
const resultsFile = join(directory, "results.json");

export interface GroupResults {
  /** Date and machine, and the number of void rounds. */
  readonly caption: string;
  /** All rounds were noisy, so the results are shown but not compared with the limits. */
  readonly isVoid: boolean;
  /** The texts that replace `{a}` and `{b}` in rows. */
  readonly words: Readonly<Record<string, string>>;
  /** The key of the `Baseline` that Samsa was compared with. */
  readonly rival: string;
  /** The results of each round that counts, by broker and row. */
  readonly rounds: readonly Readonly<Record<string, Readonly<Record<string, number>>>>[];
}

export type Results = Readonly<Record<string, GroupResults>>;

export const baselineOf = ({ rival }: GroupResults): Baseline => (rival === bareLoop.key ? bareLoop : apacheKafka);

export function compareGroupWithLimits(group: GroupResults): BenchmarkResult[] {
  const { rounds, words } = group;
  const figuresOf = (round: GroupResults["rounds"][number]) =>
    new Map(Object.entries(round).map(([kind, figures]) => [kind, new Map(Object.entries(figures))]));
  const rival = baselineOf(group);
  return compareWithLimits(rounds.map(figuresOf), words, rival === bareLoop ? limitRows : rows, rival);
}

export function readResults(): Results {
  return existsSync(resultsFile) ? (JSON.parse(readFileSync(resultsFile, "utf8")) as Results) : {};
}

export function writeResults(results: Results, order: readonly string[]): void {
  mkdirSync(directory, { recursive: true });
  writeFileSync(resultsFile, `${JSON.stringify(results, undefined, 1)}\n`);
  const groups = order.flatMap((name) => {
    const group = results[name];
    return group === undefined ? [] : [{ name, group, compared: compareGroupWithLimits(group) }];
  });
  const all: BenchmarkResult[] = groups.flatMap(({ group, compared }) =>
    baselineOf(group) === apacheKafka ? compared : [],
  );
  writeFileSync(join(directory, "side-by-side.svg"), drawSvgReport(all, groups[0]?.group.caption ?? ""));
  const sections = groups.flatMap(({ name, group, compared }) => [
    "",
    `## ${name}`,
    "",
    group.caption,
    "",
    formatFigures(compared, baselineOf(group)),
  ]);
  const head = [
    "# Side by side with Apache Kafka 4.3.1",
    "",
    "Written by `npm run bench`. How each figure is taken: [benchmarks](../README.md). Each group of work is a run of its own (`npm run bench -- side-by-side load`);",
    "the figures of each round are in [results.json](results.json).",
    "",
    "![ratios](side-by-side.svg)",
  ];
  writeFileSync(join(directory, "side-by-side.md"), [...head, ...sections, ""].join("\n"));
}
