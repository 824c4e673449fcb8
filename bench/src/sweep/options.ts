/** The words after `npm run bench -- sweep`. */
import { homedir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { choose, parseCount } from "../arguments.ts";
import { type BrokerName, brokerNames } from "../broker-names.ts";
import { type CodecName, codecNames, type RecordKind, recordKinds } from "../prepared/batches.ts";

/** The cells of one turn. */
export interface Selection {
  readonly kind: RecordKind;
  readonly codec: CodecName;
  /** The records in a batch, in ascending order. */
  readonly sizes: readonly number[];
}

export interface SweepOptions {
  readonly selections: readonly Selection[];
  readonly brokers: readonly BrokerName[];
  readonly rounds: number;
  readonly cellMs: number;
  /** A cell counts as confirmed if its rounds take at least this long. 0 confirms nothing. */
  readonly confirmMs: number;
  readonly isJson: boolean;
  /** The path of the results without its extension. */
  readonly out: string;
}

export const sweepUsage = `sweep takes: --short, --kinds ${recordKinds.join()}, --codecs ${codecNames.join()}, --sizes 1,100, --cells logs:lz4:30,orders:none:1, --brokers ${brokerNames.join()}, --rounds N, --ms N, --confirm-ms N, --json, --out PATH`;

/** Throws if a word is invalid. */
export function parseSweepOptions(args: readonly string[]): SweepOptions {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const filters = { kinds: text, codecs: text, sizes: text, cells: text, brokers: text };
  const options = { ...filters, rounds: text, ms: text, "confirm-ms": text, out: text, short: flag, json: flag };
  const { values } = parseArgs({ args: [...args], options });
  const confirmMs = parseCount("confirm-ms", values["confirm-ms"] ?? "10000", 0);
  const areNamed = values.cells !== undefined;
  if (areNamed && (values.kinds ?? values.codecs ?? values.sizes) !== undefined)
    throw new Error("--cells replaces --kinds, --codecs and --sizes");
  const usualBrokers = areNamed ? "samsa,kafka" : values.short ? "samsa,kafka,floor,0.11" : "samsa,kafka,floor";
  const isWhole = args.every((word) => word === "--json");
  const folder = isWhole ? join(import.meta.dirname, "../../results") : join(homedir(), ".cache", "samsa-bench");
  return {
    selections: values.cells === undefined ? combine(values) : [...new Set(values.cells.split(","))].map(parseCell),
    brokers: choose(brokerNames, values.brokers ?? usualBrokers),
    rounds: parseCount("rounds", values.rounds ?? (values.short ? "1" : "3"), 1),
    cellMs: parseCount("ms", values.ms ?? String(areNamed ? confirmMs : 1000), 100),
    confirmMs,
    isJson: values.json ?? false,
    out: values.out ?? join(folder, "sweep"),
  };
}

function combine({
  kinds,
  codecs,
  sizes: list = "1,10,30,100,400,2000",
}: Partial<Record<"kinds" | "codecs" | "sizes", string>>): Selection[] {
  const sizes = [...new Set(list.split(",").map((size) => parseCount("sizes", size, 1)))].sort((a, b) => a - b);
  return choose(recordKinds, kinds).flatMap((kind) =>
    choose(codecNames, codecs).map((codec) => ({ kind, codec, sizes })),
  );
}

function parseCell(text: string): Selection {
  const [kind, codec, size, ...rest] = text.split(":");
  if (size === undefined || rest.length > 0) throw new Error(`"${text}" is not KIND:CODEC:SIZE`);
  return {
    kind: choose(recordKinds, kind)[0]!,
    codec: choose(codecNames, codec)[0]!,
    sizes: [parseCount("cells", size, 1)],
  };
}
