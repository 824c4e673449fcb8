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
  readonly runs: RunResult[];
  readonly latencies: Latency[];
}

/** Samsa's figures divided by the rival's, over the queries that both ran correctly. */
export interface Comparison {
  readonly rival: EngineName;
  readonly cpuRatios: Readonly<Record<string, number>>;
  readonly meanRatio: number;
  readonly worstQuery: string;
  readonly worstRatio: number;
  /** Of the highest peaks, because a process keeps memory from earlier queries. */
  readonly memoryRatio: number;
}

/** The ratios are to Flink with its defaults. */
const limits = { meanRatio: 1, worstRatio: 1.5, memoryRatio: 0.5, p99Ms: 1000 };

export const cpuUsOf = ({ engineUs, brokerUs }: Figures): number => engineUs + brokerUs;

/** In the order of the rounds. An engine does not repeat a query after a problem, so there are no gaps. */
export function figuresOf(runs: readonly RunResult[], query: string, engine: EngineName): Figures[] {
  return runs.flatMap((run) =>
    run.query === query && run.engine === engine && run.status === "measured" ? [run.figures] : [],
  );
}

export function compare(runs: readonly RunResult[]): Comparison[] {
  return (["flink", "flink-tuned"] as const).flatMap((rival) => {
    const ratios = [...new Set(runs.map(({ query }) => query))].flatMap((query): [string, number][] => {
      const theirs = figuresOf(runs, query, rival);
      const rounds = figuresOf(runs, query, "samsa").flatMap((own, at) =>
        theirs[at] ? [cpuUsOf(own) / cpuUsOf(theirs[at])] : [],
      );
      return rounds.length === 0 ? [] : [[query, median(rounds)]];
    });
    if (ratios.length === 0) return [];
    const [worstQuery, worstRatio] = ratios.reduce((worst, each) => (each[1] > worst[1] ? each : worst));
    const meanRatio = Math.exp(ratios.reduce((sum, [, ratio]) => sum + Math.log(ratio), 0) / ratios.length);
    const peakMbOf = (engine: EngineName): number =>
      Math.max(...ratios.map(([query]) => median(figuresOf(runs, query, engine).map(({ peakMb }) => peakMb))));
    const memoryRatio = peakMbOf("samsa") / peakMbOf(rival);
    return [{ rival, cpuRatios: Object.fromEntries(ratios), meanRatio, worstQuery, worstRatio, memoryRatio }];
  });
}

/** The reasons for which the benchmark fails. A wrong result of Flink is none. */
export function findFailures({ runs, latencies }: Results): string[] {
  const failures = runs
    .filter(({ engine, status }) => status === "failed" || (status === "wrong" && engine === "samsa"))
    .map(({ query, engine, status }) => `${query} on ${engine}: ${status}`);
  const flink = compare(runs).find(({ rival }) => rival === "flink");
  const limit = (subject: string, value: number | undefined, most: number): void => {
    if (value !== undefined && value > most) failures.push(`${subject} is ${value.toFixed(2)}, above ${most}`);
  };
  limit("the mean CPU ratio", flink?.meanRatio, limits.meanRatio);
  limit("the worst CPU ratio", flink?.worstRatio, limits.worstRatio);
  limit("the memory ratio", flink?.memoryRatio, limits.memoryRatio);
  limit("the p99 in ms", median(latencies.map(({ p99Ms }) => p99Ms)), limits.p99Ms);
  return failures;
}
