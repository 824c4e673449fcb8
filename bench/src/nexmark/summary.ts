/** The outcomes of the runs, their medians and ratios, and the limits that they miss. */
import { median } from "../report.ts";
import type { EngineName } from "./engine.ts";
import type { Latency } from "./latency.ts";
import type { Figures } from "./measure.ts";

export type Outcome =
  | { readonly status: "measured"; readonly figures: Figures }
  | { readonly status: "unsupported" | "wrong" | "failed"; readonly reason: string };

export type RunResult = { readonly query: string; readonly engine: EngineName; readonly round: number } & Outcome;

export interface Results {
  readonly caption: string;
  readonly hasRandomIds?: boolean;
  readonly runs: RunResult[];
  readonly latencies: Latency[];
}

/** Samsa's figures divided by the rival's, over the queries that both ran correctly. */
export interface Comparison {
  readonly rival: EngineName;
  readonly cpuRatios: Readonly<Record<string, number>>;
  readonly meanRatio: number;
  /** Of the events a second. */
  readonly rateRatio: number;
  readonly worstQuery: string;
  readonly worstRatio: number;
  /** Of the highest peaks, because a process keeps memory from earlier queries. */
  readonly memoryRatio: number;
}

/** The ratios are to Flink with its defaults. */
const limits = { meanRatio: 0.55, meanRatioOfRandomIds: 1, worstRatio: 1.5, memoryRatio: 0.5, p99Ms: 1000 };

export const cpuUsOf = ({ engineUs, brokerUs }: Figures): number => engineUs + brokerUs;

/** In the order of the rounds. An engine does not repeat a query after a problem, so there are no gaps. */
export function figuresOf(runs: readonly RunResult[], query: string, engine: EngineName): Figures[] {
  return runs.flatMap((run) =>
    run.query === query && run.engine === engine && run.status === "measured" ? [run.figures] : [],
  );
}

type QueryRatio = readonly [query: string, ratio: number];

function ratiosOf(runs: readonly RunResult[], rival: EngineName, figureOf: (figures: Figures) => number): QueryRatio[] {
  return [...new Set(runs.map(({ query }) => query))].flatMap((query): QueryRatio[] => {
    const theirs = figuresOf(runs, query, rival);
    const rounds = figuresOf(runs, query, "samsa").flatMap((own, at) =>
      theirs[at] ? [figureOf(own) / figureOf(theirs[at])] : [],
    );
    return rounds.length === 0 ? [] : [[query, median(rounds)]];
  });
}

const meanOf = (ratios: readonly QueryRatio[]): number =>
  Math.exp(ratios.reduce((sum, [, ratio]) => sum + Math.log(ratio), 0) / ratios.length);

export function compare(runs: readonly RunResult[]): Comparison[] {
  return (["flink", "flink-tuned"] as const).flatMap((rival) => {
    const ratios = ratiosOf(runs, rival, cpuUsOf);
    if (ratios.length === 0) return [];
    const [worstQuery, worstRatio] = ratios.reduce((worst, each) => (each[1] > worst[1] ? each : worst));
    const [meanRatio, rateRatio] = [meanOf(ratios), meanOf(ratiosOf(runs, rival, (each) => each.eventsPerSecond))];
    const peakMbOf = (engine: EngineName): number =>
      Math.max(...ratios.map(([query]) => median(figuresOf(runs, query, engine).map(({ peakMb }) => peakMb))));
    const memoryRatio = peakMbOf("samsa") / peakMbOf(rival);
    return [
      { rival, cpuRatios: Object.fromEntries(ratios), meanRatio, rateRatio, worstQuery, worstRatio, memoryRatio },
    ];
  });
}

/** The reasons for which the benchmark fails. A wrong result of Flink is none. */
export function findFailures({ runs, latencies, hasRandomIds }: Results): string[] {
  const failures = runs
    .filter(({ engine, status }) => status === "failed" || (status === "wrong" && engine === "samsa"))
    .map(({ query, engine, status }) => `${query} on ${engine}: ${status}`);
  const flink = compare(runs).find(({ rival }) => rival === "flink");
  const limit = (subject: string, value: number | undefined, most: number): void => {
    if (value !== undefined && value > most) failures.push(`${subject} is ${value.toFixed(2)}, above ${most}`);
  };
  limit("the mean CPU ratio", flink?.meanRatio, hasRandomIds ? limits.meanRatioOfRandomIds : limits.meanRatio);
  if (!hasRandomIds) limit("the mean ratio of the time", flink && 1 / flink.rateRatio, 1);
  limit("the worst CPU ratio", flink?.worstRatio, limits.worstRatio);
  limit("the memory ratio", flink?.memoryRatio, limits.memoryRatio);
  limit("the p99 in ms", median(latencies.map(({ p99Ms }) => p99Ms)), limits.p99Ms);
  return failures;
}
