/** The medians of the rounds as a table, and the limits that they miss. */
import { median } from "../report.ts";
import { type Figures, figureTitles } from "./meter.ts";
import type { PhaseName, ReleaseName } from "./options.ts";
import type { ViewSet } from "./shop.ts";

export interface Measurement {
  readonly round: number;
  readonly views: ViewSet;
  readonly phase: PhaseName;
  readonly release: ReleaseName | "PostgreSQL";
  readonly figures: Figures;
}

type FigureName = keyof Figures;

const figureNames = Object.keys(figureTitles) as FigureName[];
const formatFigure = (value: number): string => (Number.isFinite(value) ? String(Number(value.toPrecision(3))) : "");

/** By the views and the phase. A ratio is relative to 0.10. */
const limitsByCell: Readonly<Record<string, { readonly own?: Figures; readonly ratio?: Figures }>> = {
  "30 load": { own: { sqlMb: 700, storedMb: 3500 }, ratio: { cpuSeconds: 0.167 } },
  "30 20": { own: { sockets: 30 }, ratio: { cpuSeconds: 0.5 } },
  "30 1000": { own: { lagSeconds: 2 } },
  "different load": { ratio: { cpuSeconds: 0.6, stateMb: 0.5 } },
  "3 20": { ratio: { cpuSeconds: 0.6 } },
};

export function summarize(all: readonly Measurement[]): { readonly table: string; readonly misses: string[] } {
  const rows = [
    ["views", "phase", "release", ...Object.values(figureTitles)],
    ["--:", "---", "---", ...figureNames.map(() => "--:")],
  ];
  const misses: string[] = [];
  for (const cell of Map.groupBy(all, ({ views, phase }) => `${views} ${phase}`).values()) {
    const first = cell[0] as Measurement;
    const phase = first.phase.replace(/\d+/, "$& changes/s");
    const addRow = (title: string, figureOf: (name: FigureName) => number, limits: Figures = {}): void => {
      rows.push([String(first.views), phase, title, ...figureNames.map((name) => formatFigure(figureOf(name)))]);
      for (const name of figureNames.filter((each) => figureOf(each) > (limits[each] ?? Number.POSITIVE_INFINITY)))
        misses.push(`${first.views} views, ${phase}, ${title}: "${figureTitles[name]}" is above ${limits[name]}.`);
    };
    const { samsa: own, "0.10": earlier, PostgreSQL: postgresql } = Object.groupBy(cell, ({ release }) => release);
    const medianOf = (some: Measurement[], name: FigureName): number =>
      median(some.map(({ figures }) => figures[name] ?? Number.NaN));
    const needed = limitsByCell[`${first.views} ${first.phase}`];
    if (own) addRow("samsa", (name) => medianOf(own, name), needed?.own);
    if (earlier) addRow("0.10", (name) => medianOf(earlier, name));
    if (own && earlier) addRow("ratio", (name) => medianOf(own, name) / medianOf(earlier, name), needed?.ratio);
    if (postgresql) addRow("PostgreSQL", (name) => medianOf(postgresql, name));
  }
  return { table: rows.map((row) => `| ${row.join(" | ")} |`).join("\n"), misses };
}
