/** Draws a figure over the batch size on logarithmic scales, with a panel for each kind of record and codec. */
import { colours, titleOf } from "../broker-names.ts";
import type { Figures, Summary } from "./summary.ts";

const panel = { width: 230, height: 230, left: 42, right: 212, top: 26, bottom: 200 };
const headHeight = 76;
const titles = {
  rate: "Million records a second (higher is better)",
  cpu: "CPU-µs for a record (lower is better)",
};
const allTicks = [0.001, 0.01, 0.1, 1, 10, 100].flatMap((power) => [power, 2 * power, 5 * power]);

export function drawSweep({ brokers, cells }: Summary, figure: keyof Figures, caption: string): string {
  const kinds = [...new Set(cells.map(({ kind }) => kind))];
  const codecs = [...new Set(cells.map(({ codec }) => codec))];
  const sizes = [...new Set(cells.map(({ size }) => size))];
  const values = cells.flatMap(({ medians }) => Object.values(medians).map((figures) => figures[figure]));
  const ticks = allTicks.filter((tick) => tick > Math.min(...values) / 2.5 && tick < Math.max(...values) * 2.5);
  const [xOf, yOf] = [logScale(sizes, panel.left, panel.right), logScale(ticks, panel.bottom, panel.top)];
  const grid = [
    ...ticks.map((tick) => `<path d="M${panel.left} ${yOf(tick)}H${panel.right}" stroke="#e1e6eb"/>`),
    ...ticks.map((tick) => `<text x="${panel.left - 6}" y="${yOf(tick)}" dy="4" text-anchor="end">${tick}</text>`),
    ...sizes.map((size) => `<text x="${xOf(size)}" y="${panel.bottom + 16}" text-anchor="middle">${size}</text>`),
  ];
  const panels = Array.from(
    Map.groupBy(cells, ({ kind, codec }) => `${kind}, ${codec}`),
    ([title, own]) => {
      const lines = brokers.toReversed().map((broker) => {
        const measured = own.filter(({ medians }) => broker in medians).sort((a, b) => a.size - b.size);
        const points = measured.map(({ size, medians }) => [xOf(size), yOf(medians[broker]![figure])]);
        const dots = points.map(([x, y]) => `<circle cx="${x}" cy="${y}" r="2" fill="${colours[broker]}"/>`);
        return `<polyline points="${points.join(" ")}" fill="none" stroke="${colours[broker]}" stroke-width="1.5"/>${dots.join("")}`;
      });
      const x = codecs.indexOf(own[0]!.codec) * panel.width;
      const y = headHeight + kinds.indexOf(own[0]!.kind) * panel.height;
      const heading = `<text x="${panel.left}" y="16" font-weight="bold">${title}</text>`;
      return `<g transform="translate(${x} ${y})">${[heading, ...grid, ...lines].join("")}</g>`;
    },
  );
  const [width, height] = [Math.max(3, codecs.length) * panel.width, headHeight + kinds.length * panel.height];
  const legend = brokers.map((broker) => `<tspan dx="12" fill="${colours[broker]}">● ${titleOf(broker)}</tspan>`);
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" font-family="sans-serif" font-size="11">`,
    `<rect width="${width}" height="${height}" fill="white"/>`,
    `<text x="12" y="22" font-size="15">${titles[figure]}, by the records in a batch</text>`,
    `<text x="12" y="40" fill="#57606a">${caption}</text>`,
    `<text y="62" font-size="13">${legend.join("")}</text>`,
    ...panels,
    "</svg>\n",
  ].join("\n");
}

function logScale(values: readonly number[], from: number, to: number): (value: number) => string {
  const lowest = Math.min(...values);
  const span = Math.log(Math.max(...values) / lowest) || 1;
  return (value) => (from + (Math.log(value / lowest) / span) * (to - from)).toFixed(1);
}
