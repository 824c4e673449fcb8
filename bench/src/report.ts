/** Formats the results of the rounds as Markdown: medians, ratios with their spread, and missed limits. */
import type { BenchmarkRow } from "./rows.ts";

/** The results by round, then by broker, then by row. */
export type Rounds = readonly ReadonlyMap<string, ReadonlyMap<string, number>>[];

/** The broker or library that Samsa is compared with: its key in the rounds, and its name. */
export interface Baseline {
  readonly key: string;
  readonly title: string;
}

export const apacheKafka: Baseline = { key: "apache-kafka", title: "Apache Kafka 4.3.1" };

export interface BenchmarkResult {
  readonly name: string;
  readonly row: BenchmarkRow;
  readonly samsa: number;
  readonly kafka: number;
  readonly ratio: number;
  readonly ratioMin: number;
  readonly ratioMax: number;
  readonly verdict: "aim" | "needed" | "missed" | "";
}

export function percentile(sorted: readonly number[], share: number): number {
  return Math.round(sorted[Math.floor(share * sorted.length)] ?? Number.NaN);
}

export function median(values: readonly number[]): number {
  const sorted = measured(values).sort((a, b) => a - b);
  const [below, above] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return below === undefined || above === undefined ? Number.NaN : (below + above) / 2;
}

export function geometricMean(values: readonly number[]): number {
  return Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);
}

function measured(values: readonly number[]): number[] {
  return values.filter((value) => !Number.isNaN(value));
}

export function compareWithLimits(
  rounds: Rounds,
  compared: Readonly<Record<string, BenchmarkRow>>,
  rival: Baseline = apacheKafka,
): BenchmarkResult[] {
  const results: BenchmarkResult[] = [];
  const hasRival = rounds.some((round) => round.has(rival.key));
  for (const [name, row] of Object.entries(compared)) {
    const of = (kind: string) => rounds.map((round) => round.get(kind)?.get(name) ?? Number.NaN);
    const own = of("samsa");
    if (own.every(Number.isNaN)) continue;
    const theirs = of(rival.key);
    const ratios = row.isOfMachine
      ? []
      : own.map((value, round) => value / (theirs[round] ?? Number.NaN)).filter((ratio) => !Number.isNaN(ratio));
    const result = { samsa: median(own), kafka: median(theirs), ratio: median(ratios) };
    const spread = { ratioMin: Math.min(...ratios), ratioMax: Math.max(...ratios) };
    results.push({ name, row, ...result, ...spread, verdict: verdictOf(row, result, hasRival) });
  }
  return results;
}

function verdictOf(
  row: BenchmarkRow,
  { samsa, ratio }: { samsa: number; ratio: number },
  hasRival: boolean,
): BenchmarkResult["verdict"] {
  const bound = row.own ?? row.ratio;
  if (bound === undefined) return "";
  const value = row.own === undefined ? ratio : samsa;
  if (row.own === undefined && !hasRival) return "";
  const reaches = (limit: number) => (row.higherIsBetter ? value >= limit : value <= limit);
  return reaches(bound.aim) ? "aim" : reaches(bound.needed) ? "needed" : "missed";
}

const shown = (value: number): string =>
  Number.isFinite(value) ? (value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2)) : "–";

function boundText({ row }: BenchmarkResult): string {
  const bound = row.own ?? row.ratio;
  if (bound === undefined) return "| |";
  const sign = row.higherIsBetter ? "≥" : "≤";
  const unit = row.own === undefined ? "×" : row.unit;
  return `${sign} ${bound.needed} ${unit} | ${bound.aim} ${unit} |`;
}

/** The figures without their limits, for the published pages. */
export function formatFigures(results: readonly BenchmarkResult[], rival: Baseline = apacheKafka): string {
  const lines = results.map(({ row, samsa, kafka, ratio, ratioMin, ratioMax }) => {
    const spread = ratioMin === ratioMax ? "" : ` (${shown(ratioMin)} to ${shown(ratioMax)})`;
    const ratioText = Number.isNaN(ratio) ? "" : `${shown(ratio)} ×${spread}`;
    return `| ${row.work}, ${row.unit} | ${shown(samsa)} | ${shown(kafka)} | ${ratioText} |`;
  });
  return [`| work | Samsa | ${rival.title} | ratio (spread) |`, "|---|---|---|---|", ...lines].join("\n");
}

export function formatMarkdownReport(results: readonly BenchmarkResult[], rival: Baseline = apacheKafka): string {
  const verdictText = { aim: "aim reached", needed: "reached", missed: "**missed**", "": "" };
  const verdicts = results.map((result) => ` ${boundText(result)} ${verdictText[result.verdict]} |`);
  const limits = [" needed | aim | |", "---|---|---|", ...verdicts];
  const lines = formatFigures(results, rival).split("\n");
  return lines.map((line, index) => line + limits[index]).join("\n");
}
