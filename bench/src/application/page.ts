/** The medians of the rounds as a table, and the limits that they miss. */
import { median } from "../report.ts";
import { type Figures, figureTitles } from "./meter.ts";
import type { PhaseName, ReleaseName } from "./options.ts";

export interface Measurement {
  readonly round: number;
  readonly views: number;
  readonly phase: PhaseName;
  readonly release: ReleaseName;
  readonly figures: Figures;
}

type FigureName = keyof Figures;
type Limits = Partial<Figures>;

const figureNames = Object.keys(figureTitles) as FigureName[];
const formatFigure = (value: number): string => (Number.isFinite(value) ? String(Number(value.toPrecision(3))) : "");

function limitsOf({ phase, views }: Measurement): { readonly own: Limits; readonly ratio: Limits } {
  if (phase === "load") return { own: {}, ratio: { cpuSeconds: 0.25, writtenMb: 0.1 } };
  if (phase === "20" && views === 30) return { own: { cores: 0.5, sqlMb: 400 }, ratio: { syncs: 0.2, logMb: 0.2 } };
  return { own: {}, ratio: {} };
}

export function summarize(all: readonly Measurement[]): { readonly table: string; readonly misses: string[] } {
  const rows = [
    ["views", "phase", "release", ...Object.values(figureTitles)],
    ["--:", "---", "---", ...figureNames.map(() => "--:")],
  ];
  const misses: string[] = [];
  for (const cell of Map.groupBy(all, ({ views, phase }) => `${views} ${phase}`).values()) {
    const first = cell[0] as Measurement;
    const phase = first.phase.replace(/\d+/, "$& changes/s");
    const addRow = (title: string, figureOf: (name: FigureName) => number, limits: Limits): void => {
      rows.push([String(first.views), phase, title, ...figureNames.map((name) => formatFigure(figureOf(name)))]);
      for (const name of figureNames.filter((each) => figureOf(each) > (limits[each] ?? Number.POSITIVE_INFINITY)))
        misses.push(`${first.views} views, ${phase}, ${title}: "${figureTitles[name]}" is above ${limits[name]}.`);
    };
    const { samsa: own, "0.9": earlier } = Object.groupBy(cell, ({ release }) => release);
    const medianOf = (some: Measurement[], name: FigureName): number =>
      median(some.map(({ figures }) => figures[name]));
    if (own) addRow("samsa", (name) => medianOf(own, name), limitsOf(first).own);
    if (earlier) addRow("0.9", (name) => medianOf(earlier, name), {});
    if (own && earlier) addRow("ratio", (name) => medianOf(own, name) / medianOf(earlier, name), limitsOf(first).ratio);
  }
  return { table: rows.map((row) => `| ${row.join(" | ")} |`).join("\n"), misses };
}
