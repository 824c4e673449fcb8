/** The words after `npm run bench -- sweep`. */
import { homedir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { choose, parseCount } from "../arguments.ts";
import { type BrokerName, brokerNames } from "../broker-names.ts";
import { type CodecName, codecNames, type RecordKind, recordKinds } from "../prepared/batches.ts";

export interface SweepOptions {
  readonly kinds: readonly RecordKind[];
  readonly codecs: readonly CodecName[];
  /** The records in a batch, in ascending order. */
  readonly sizes: readonly number[];
  readonly brokers: readonly BrokerName[];
  readonly rounds: number;
  readonly cellMs: number;
  readonly isJson: boolean;
  /** The path of the results without its extension. */
  readonly out: string;
}

export const sweepUsage = `sweep takes: --short, --kinds ${recordKinds.join()}, --codecs ${codecNames.join()}, --sizes 1,100, --brokers ${brokerNames.join()}, --rounds N, --ms N, --json, --out PATH`;

/** Throws if a word is invalid. */
export function parseSweepOptions(args: readonly string[]): SweepOptions {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const filters = { kinds: text, codecs: text, sizes: text, brokers: text };
  const options = { ...filters, rounds: text, ms: text, out: text, short: flag, json: flag };
  const { values } = parseArgs({ args: [...args], options });
  const sizes = (values.sizes ?? "1,10,30,100,400,2000").split(",").map((size) => parseCount("sizes", size, 1));
  const isWhole = args.every((word) => word === "--json");
  const folder = isWhole ? join(import.meta.dirname, "../../results") : join(homedir(), ".cache", "samsa-bench");
  return {
    kinds: choose(recordKinds, values.kinds),
    codecs: choose(codecNames, values.codecs),
    sizes: [...new Set(sizes)].sort((a, b) => a - b),
    brokers: choose(brokerNames, values.brokers ?? (values.short ? "samsa,kafka,0.11" : undefined)),
    rounds: parseCount("rounds", values.rounds ?? (values.short ? "1" : "3"), 1),
    cellMs: parseCount("ms", values.ms ?? "1000", 100),
    isJson: values.json ?? false,
    out: values.out ?? join(folder, "sweep"),
  };
}
