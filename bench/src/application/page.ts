/** The medians of the rounds as a table, and the limits that they miss. */
import { median } from "../report.ts";
import { type Figures, figureTitles } from "./meter.ts";
import type { PhaseName } from "./options.ts";
import { baseline, type ReleaseName, releaseNames } from "./releases.ts";
import type { ViewSet } from "./shop.ts";

export interface Measurement {
  readonly round: number;
  readonly rows: number;
  readonly views: ViewSet;
  readonly phase: PhaseName;
  readonly release: ReleaseName | "PostgreSQL";
  readonly figures: Figures;
}

type FigureName = keyof Figures;

const figureNames = Object.keys(figureTitles) as FigureName[];
const formatFigure = (value: number): string => (Number.isFinite(value) ? String(Number(value.toPrecision(3))) : "");

/** By the views, the phase and the release. A ratio is relative to the baseline. */
const limitsByCell: Readonly<Record<string, { readonly own?: Figures; readonly ratio?: Figures }>> = {
  "live 20 samsa": { ratio: { cpuSeconds: 0.5 } },
  "3 20 samsa": { ratio: { cpuSeconds: 0.7 } },
  "3 load samsa-lz4": { ratio: { cpuSeconds: 1 / 3, storedMb: 0.5 } },
  "30 load samsa": { own: { sqlMb: 700, storedMb: 3500 } },
  "30 20 samsa": { own: { sockets: 30 } },
  "30 1000 samsa": { own: { lagSeconds: 2 } },
};

export function summarize(all: readonly Measurement[]): { readonly table: string; readonly misses: string[] } {
  const rows = [
    ["rows", "views", "phase", "release", ...Object.values(figureTitles)],
    ["--:", "--:", "---", "---", ...figureNames.map(() => "--:")],
  ];
  const misses: string[] = [];
  for (const cell of Map.groupBy(all, ({ rows, views, phase }) => `${rows} ${views} ${phase}`).values()) {
    const first = cell[0] as Measurement;
    const phase = first.phase.replace(/\d+/, "$& changes/s");
    const addRow = (title: string, figureOf: (name: FigureName) => number, limits: Figures = {}): void => {
      rows.push([
        String(first.rows),
        String(first.views),
        phase,
        title,
        ...figureNames.map((name) => formatFigure(figureOf(name))),
      ]);
      for (const name of figureNames.filter((each) => figureOf(each) > (limits[each] ?? Number.POSITIVE_INFINITY)))
        misses.push(
          `${first.views} views, ${phase}, ${title}: "${figureTitles[name]}" is above ${formatFigure(limits[name] ?? 0)}.`,
        );
    };
    const byRelease = Object.groupBy(cell, ({ release }) => release);
    const medianOf = (release: Measurement["release"], name: FigureName): number =>
      median((byRelease[release] ?? []).map(({ figures }) => figures[name] ?? Number.NaN));
    for (const release of [...releaseNames, "PostgreSQL" as const].filter((each) => each in byRelease)) {
      const needed = limitsByCell[`${first.views} ${first.phase} ${release}`];
      addRow(release, (name) => medianOf(release, name), needed?.own);
      if (release.startsWith("samsa") && baseline in byRelease)
        addRow(`${release} / ${baseline}`, (name) => medianOf(release, name) / medianOf(baseline, name), needed?.ratio);
    }
  }
  return { table: rows.map((row) => `| ${row.join(" | ")} |`).join("\n"), misses };
}
