/** The words after `npm run bench -- steady`. */
import { join } from "node:path";
import type { BrokerKind } from "@samsa/interop-tests/targets";
import { phases } from "./phases.ts";

export interface SteadyOptions {
  readonly phaseNames: readonly string[];
  readonly kinds: readonly BrokerKind[];
  /** Replaces the duration of each phase. */
  readonly seconds: number | undefined;
  /** Of each step. */
  readonly warmUpSeconds: number;
  readonly runs: number;
  readonly bulkMegabytesPerSecond: number;
  /** The path of the results without its extension. Only a whole benchmark with three runs has one by default. */
  readonly out: string | undefined;
  readonly settings: Readonly<Record<string, string>>;
}

const allNames = Object.keys(phases);
const validWord = /^((seconds|runs|bulk)=[1-9]\d*|warm=\d+|broker=(samsa|apache-kafka)|(phases|out|\w+\.[\w.]+)=.+)$/;

export const steadyUsage = `steady takes: phases=${allNames.join()} broker=samsa|apache-kafka seconds=N runs=N warm=SECONDS bulk=MB_PER_SECOND out=PATH, and broker settings as KEY=VALUE`;

/** Returns undefined if a word is invalid. */
export function parseSteadyOptions(words: readonly string[]): SteadyOptions | undefined {
  const values: Record<string, string> = Object.fromEntries(words.map((word) => word.split(/=(.*)/)));
  const { phases: names, broker, seconds, warm, runs, bulk, out, ...settings } = values;
  const phaseNames = names?.split(",") ?? allNames.filter((name) => name !== "soak");
  if (!words.every((word) => validWord.test(word)) || !phaseNames.every((name) => allNames.includes(name)))
    return undefined;
  const isWhole = words.every((word) => word.startsWith("runs=")) && Number(runs ?? 3) >= 3;
  return {
    phaseNames,
    kinds: (["samsa", "apache-kafka"] as const).filter((kind) => kind === (broker ?? kind)),
    seconds: seconds === undefined ? undefined : Number(seconds),
    warmUpSeconds: Number(warm ?? 20),
    runs: Number(runs ?? (isWhole ? 3 : 1)),
    bulkMegabytesPerSecond: Number(bulk ?? 150),
    out: out ?? (isWhole ? join(import.meta.dirname, "../../results/steady") : undefined),
    settings,
  };
}
