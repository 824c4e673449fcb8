/** The results as Markdown. */
import { flinkVersion } from "@samsa/interop-tests/install";
import { median } from "../report.ts";
import type { EngineName } from "./engine.ts";
import type { Latency } from "./latency.ts";
import type { Figures } from "./measure.ts";
import type { NexmarkOptions } from "./options.ts";
import { compare, cpuUsOf, figuresOf, type Results } from "./summary.ts";

const titles: Readonly<Record<EngineName, string>> = { samsa: "Samsa", flink: "Flink", "flink-tuned": "tuned Flink" };

type Column = readonly [title: string, cellOf: (query: string) => string];
type Figure = (figures: Figures) => number;

export function formatPage({ caption, runs, latencies }: Results, { queries, engines }: NexmarkOptions): string {
  const comparisons = compare(runs);
  const columns = (digits: number, figure: Figure, part?: Figure): Column[] =>
    engines.map((engine) => [
      titles[engine],
      (query) => {
        const rounds = figuresOf(runs, query, engine);
        if (rounds.length === 0)
          return runs.find((run) => run.query === query && run.engine === engine)?.status ?? "not run";
        const format = (each: Figure): string => median(rounds.map(each)).toFixed(digits);
        return part === undefined ? format(figure) : `${format(figure)} (${format(part)})`;
      },
    ]);
  const ratios = comparisons.map(
    ({ rival, cpuRatios }): Column => [`ratio to ${titles[rival]}`, (query) => cpuRatios[query]?.toFixed(2) ?? ""],
  );
  const tables = {
    "CPU-µs for an event (the broker's part)": [...columns(1, cpuUsOf, (each) => each.brokerUs), ...ratios],
    "Thousand events a second": columns(0, (each) => each.eventsPerSecond / 1000),
    "Peak memory in MB": columns(0, (each) => each.peakMb),
    "MB written (the checkpoints' part)": columns(
      1,
      (each) => each.topicMb + each.checkpointMb,
      (each) => each.checkpointMb,
    ),
  };
  const findings = [
    ...comparisons.map(
      ({ rival, cpuRatios, meanRatio, rateRatio, worstQuery, worstRatio, memoryRatio }) =>
        `Samsa needs **${meanRatio.toFixed(2)} ×** the CPU of ${titles[rival]}, as the geometric mean of ${Object.keys(cpuRatios).length} queries. ` +
        `The worst is ${worstQuery} with ${worstRatio.toFixed(2)} ×. It takes ${rateRatio.toFixed(2)} × as many events a second, and its peak memory is ${memoryRatio.toFixed(2)} × as large.`,
    ),
    ...(latencies.length === 0 ? [] : [formatLatency(latencies)]),
    ...runs.flatMap((run) =>
      run.status === "measured"
        ? []
        : [`${run.query} on ${titles[run.engine]}, ${run.status}: ${run.reason.split("\n")[0]}`],
    ),
  ];
  return [
    `# Nexmark beside Apache Flink ${flinkVersion}`,
    `Written by \`npm run bench -- nexmark\` with [this method](../README.md#method-of-nexmark). ${caption}`,
    findings.map((finding) => `- ${finding}`).join("\n"),
    ...(queries.length === 0 ? [] : Object.entries(tables)).map(
      ([title, all]) => `## ${title}\n\n${formatTable(queries, all)}`,
    ),
  ].join("\n\n");
}

export function formatLatency(rounds: readonly Latency[]): string {
  const format = (name: keyof Latency): string => median(rounds.map((round) => round[name])).toFixed(0);
  return `At ${format("eventsPerSecond")} events a second, a change reaches a view with a join and an aggregate in ${format("p50Ms")} ms, and in ${format("p99Ms")} ms at p99.`;
}

function formatTable(queries: readonly string[], columns: readonly Column[]): string {
  return [
    `| query | ${columns.map(([title]) => title).join(" | ")} |`,
    `|---|${"--:|".repeat(columns.length)}`,
    ...queries.map((query) => `| ${query} | ${columns.map(([, cellOf]) => cellOf(query)).join(" | ")} |`),
  ].join("\n");
}
