/**
 * Formats the results of the rounds: medians, ratios with their spread, and missed limits, as Markdown and as a chart.
 */
import { type BenchmarkRow, rows } from "./rows.ts";

/** The results by round, then by broker, then by row. */
export type Rounds = readonly ReadonlyMap<string, ReadonlyMap<string, number>>[];

/** The broker or library that Samsa is compared with: its key in the rounds, and its name. */
export interface Baseline {
  readonly key: string;
  readonly title: string;
}

export const apacheKafka: Baseline = { key: "apache-kafka", title: "Apache Kafka 4.3.1" };
export const bareLoop: Baseline = { key: "bare-loop", title: "a bare Node loop" };

export interface BenchmarkResult {
  readonly name: string;
  readonly row: BenchmarkRow;
  readonly work: string;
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

const overRounds = {
  median,
  sum: (values: readonly number[]) => measured(values).reduce((a, b) => a + b, 0),
  most: (values: readonly number[]) => Math.max(...measured(values)),
};

function measured(values: readonly number[]): number[] {
  return values.filter((value) => !Number.isNaN(value));
}

export function compareWithLimits(
  rounds: Rounds,
  words: Readonly<Record<string, string>>,
  compared: Readonly<Record<string, BenchmarkRow>> = rows,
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
    const over = overRounds[row.over ?? "median"];
    const result = { samsa: over(own), kafka: over(theirs), ratio: median(ratios) };
    const work = row.work.replace(/\{(\w+)\}/, (_, word) => words[word] ?? "");
    const spread = { ratioMin: Math.min(...ratios), ratioMax: Math.max(...ratios) };
    results.push({ name, row, work, ...result, ...spread, verdict: verdictOf(row, result, hasRival) });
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
  const lines = results.map(({ row, work, samsa, kafka, ratio, ratioMin, ratioMax }) => {
    const spread = ratioMin === ratioMax ? "" : ` (${shown(ratioMin)} to ${shown(ratioMax)})`;
    const ratioText = Number.isNaN(ratio) ? "" : `${shown(ratio)} ×${spread}`;
    return `| ${work}, ${row.unit} | ${shown(samsa)} | ${shown(kafka)} | ${ratioText} |`;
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

const drawing = { rowHeight: 22, labelWidth: 470, barWidth: 330, ratioMax: 1.5, top: 56, font: 12 };

const escaped = (text: string) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

/**
 * A bar for each ratio (inverted for throughput, so that shorter is always better), a mark for the required limit, and
 * a line at 1.
 */
export function drawSvgReport(results: readonly BenchmarkResult[], caption: string): string {
  const { rowHeight, labelWidth, barWidth, ratioMax, top, font } = drawing;
  const drawn = results.filter(({ ratio, row }) => Number.isFinite(ratio) && row.unit !== "×");
  const at = (ratio: number) => labelWidth + (Math.min(ratio, ratioMax) / ratioMax) * barWidth;
  const height = top + drawn.length * rowHeight + 20;
  const width = labelWidth + barWidth + 110;
  const colours = { aim: "#1a7f37", needed: "#57ab5a", missed: "#cf222e", "": "#6e7781" };
  const bars = drawn.map(({ row, work, ratio, ratioMin, ratioMax: most, verdict }, index) => {
    const y = top + index * rowHeight;
    const turned = (value: number) => (row.higherIsBetter ? 1 / value : value);
    const needed = row.ratio === undefined ? "" : mark(at(turned(row.ratio.needed)), y);
    return [
      `<text x="${labelWidth - 8}" y="${y + 15}" text-anchor="end">${escaped(work)}</text>`,
      `<rect x="${labelWidth}" y="${y + 4}" width="${(at(turned(ratio)) - labelWidth).toFixed(1)}" height="${rowHeight - 9}" fill="${colours[verdict]}"/>`,
      `<line x1="${at(turned(ratioMin)).toFixed(1)}" x2="${at(turned(most)).toFixed(1)}" y1="${y + 10.5}" y2="${y + 10.5}" stroke="#24292f"/>`,
      needed,
      `<text x="${labelWidth + barWidth + 8}" y="${y + 15}">${shown(ratio)} ×</text>`,
    ].join("");
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" font-family="sans-serif" font-size="${font}">`,
    `<rect width="${width}" height="${height}" fill="white"/>`,
    `<text x="12" y="20" font-size="15">Samsa over Apache Kafka 4.3.1 on the same machine: shorter is better</text>`,
    `<text x="12" y="38" fill="#57606a">${escaped(caption)}</text>`,
    `<line x1="${at(1)}" x2="${at(1)}" y1="${top - 6}" y2="${height - 14}" stroke="#8c959f" stroke-dasharray="3 3"/>`,
    ...bars,
    "</svg>\n",
  ].join("\n");
}

function mark(x: number, y: number): string {
  return `<line x1="${x.toFixed(1)}" x2="${x.toFixed(1)}" y1="${y + 1}" y2="${y + drawing.rowHeight - 3}" stroke="#0969da" stroke-width="2"/>`;
}
