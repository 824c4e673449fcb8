/** The words after `npm run bench -- steady`. */
import { join } from "node:path";
import { choose } from "../arguments.ts";
import { type BrokerName, wholeBrokerNames } from "../broker-names.ts";
import { phases } from "./phases.ts";

export interface SteadyOptions {
  readonly phaseNames: readonly string[];
  readonly brokers: readonly BrokerName[];
  /** Replaces the duration of each phase. */
  readonly seconds: number | undefined;
  /** Replaces the duration of each step. */
  readonly warmUpSeconds: number | undefined;
  readonly runs: number;
  /** Otherwise Samsa runs from its sources, which spares the time of the bundle. */
  readonly isBundled: boolean;
  /** Replaces each phase's share of the capacity, which is then not measured. */
  readonly bulkMegabytesPerSecond: number | undefined;
  /** The path of the results without its extension. Only a whole benchmark with three runs has one by default. */
  readonly out: string | undefined;
  readonly settings: Readonly<Record<string, string>>;
}

const allNames = Object.keys(phases);
const validWord = /^((seconds|runs|bulk)=[1-9]\d*|bundle=0|warm=\d+|(broker|phases|out|\w+\.[\w.]+)=.+)$/;

export const steadyUsage = `steady takes: phases=${allNames.join()} broker=${wholeBrokerNames.join()} seconds=N runs=N warm=SECONDS bulk=MB_PER_SECOND bundle=0 out=PATH, and broker settings as KEY=VALUE`;

/** Throws if a word is invalid. */
export function parseSteadyOptions(words: readonly string[]): SteadyOptions {
  const invalid = words.find((word) => !validWord.test(word));
  if (invalid !== undefined) throw new Error(`"${invalid}" is invalid`);
  const values: Record<string, string> = Object.fromEntries(words.map((word) => word.split(/=(.*)/)));
  const { phases: names, broker = "samsa,kafka", seconds, warm, runs, bulk, bundle, out, ...settings } = values;
  const phaseNames = names === undefined ? allNames.filter((name) => name !== "soak") : choose(allNames, names);
  const isWhole = words.every((word) => word.startsWith("runs=")) && Number(runs ?? 3) >= 3;
  const numberOf = (text: string | undefined): number | undefined => (text === undefined ? undefined : Number(text));
  return {
    phaseNames,
    brokers: choose(wholeBrokerNames, broker.replace("apache-kafka", "kafka")),
    seconds: numberOf(seconds),
    warmUpSeconds: numberOf(warm),
    runs: Number(runs ?? (phaseNames.includes("soak") ? 1 : 3)),
    isBundled: bundle === undefined,
    bulkMegabytesPerSecond: numberOf(bulk),
    out: out ?? (isWhole ? join(import.meta.dirname, "../../results/steady") : undefined),
    settings,
  };
}
