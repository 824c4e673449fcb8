/** Draws the p99 of each second on a logarithmic scale, with the phases side by side and a line for each run. */
import { type BrokerName, colours, titleOf } from "../broker-names.ts";

export interface LatencySeries {
  readonly phase: string;
  readonly broker: BrokerName;
  readonly p99Ms: readonly number[];
}

const [width, height, left, top, bottom] = [1100, 400, 70, 60, 350];

export function drawLatencyChart(series: readonly LatencySeries[], caption: string): string {
  const decades = Math.ceil(Math.log10(Math.max(100, ...series.flatMap(({ p99Ms }) => p99Ms))));
  const yOf = (ms: number): string => (bottom - (Math.log10(Math.max(1, ms)) / decades) * (bottom - top)).toFixed(1);
  const parts = Array.from({ length: decades + 1 }, (_, power) => 10 ** power).map(
    (ms) =>
      `<path d="M${left} ${yOf(ms)}H${width - 10}" stroke="#d0d7de"/><text x="${left - 6}" y="${yOf(ms)}" dy="4" text-anchor="end">${ms} ms</text>`,
  );
  const byPhase = Map.groupBy(series, ({ phase }) => phase);
  const secondsOf = (lines: readonly LatencySeries[]): number => lines[0]?.p99Ms.length ?? 0;
  const step = (width - 10 - left) / [...byPhase.values()].reduce((sum, lines) => sum + secondsOf(lines), 0);
  let start = 0;
  for (const [phase, lines] of byPhase) {
    const xOf = (second: number): string => (left + (start + second) * step).toFixed(1);
    const label = (y: number, text: string): string =>
      `<text x="${xOf(secondsOf(lines) / 2)}" y="${y}" text-anchor="middle">${text}</text>`;
    parts.push(`<path d="M${xOf(0)} ${top}V${bottom}" stroke="#d0d7de"/>`);
    parts.push(label(bottom + 18, phase), label(bottom + 34, `${secondsOf(lines)} s`));
    for (const { broker, p99Ms } of lines) {
      const points = p99Ms.map((ms, second) => `${xOf(second + 0.5)},${yOf(ms)}`).join(" ");
      parts.push(`<polyline points="${points}" fill="none" stroke="${colours[broker]}" stroke-opacity="0.8"/>`);
    }
    start += secondsOf(lines);
  }
  const legend = [...new Set(series.map(({ broker }) => broker))].map(
    (broker) => `<tspan fill="${colours[broker]}">${titleOf(broker)}</tspan>`,
  );
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" font-family="sans-serif" font-size="11">`,
    `<rect width="${width}" height="${height}" fill="white"/>`,
    `<text x="12" y="22" font-size="15">End-to-end latency, p99 of each second: ${legend.join(", ")}</text>`,
    `<text x="12" y="40" fill="#57606a">${caption}</text>`,
    ...parts,
    "</svg>\n",
  ].join("\n");
}
