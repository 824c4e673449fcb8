/** The words after `npm run bench -- nexmark`. */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { nexmarkQueries } from "@samsa/interop-tests/nexmark-queries";
import { choose, parseCount } from "../arguments.ts";
import { type EngineName, engineNames } from "./engine.ts";

export interface NexmarkOptions {
  readonly queries: readonly string[];
  readonly hasLatency: boolean;
  readonly engines: readonly EngineName[];
  readonly events: number;
  readonly hasRandomIds: boolean;
  readonly rounds: number;
  readonly isJson: boolean;
  /** The path of the results without its extension. Only a whole benchmark has one by default. */
  readonly out: string | undefined;
}

const allQueries = [...Object.keys(nexmarkQueries), "latency"];
/** A projection, a join, windows and aggregates. */
const shortQueries = "q0,q4,q5,q17,latency";

export const nexmarkUsage = `nexmark takes: --short, --queries q1,q5,latency, --engines ${engineNames.join()}, --events N, --random-ids, --rounds N, --json, --out PATH`;

/** Throws if a word is invalid. */
export function parseNexmarkOptions(args: readonly string[]): NexmarkOptions {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const options = {
    queries: text,
    engines: text,
    events: text,
    rounds: text,
    out: text,
    short: flag,
    json: flag,
    "random-ids": flag,
  };
  const { values } = parseArgs({ args: args.map((word) => (word === "quick" ? "--short" : word)), options });
  const queries = choose(allQueries, values.queries ?? (values.short ? shortQueries : undefined));
  const engines = choose(engineNames, values.engines);
  const isWhole = args.every((word) => word === "--json" || word === "--random-ids");
  const hasRandomIds = values["random-ids"] ?? false;
  return {
    queries: queries.filter((name) => name !== "latency"),
    hasLatency: queries.includes("latency") && engines.includes("samsa"),
    engines,
    events: parseCount("events", values.events ?? "200000", 1000),
    hasRandomIds,
    rounds: parseCount("rounds", values.rounds ?? (values.short ? "1" : "3"), 1),
    isJson: values.json ?? false,
    out:
      values.out ??
      (isWhole
        ? join(import.meta.dirname, "../../results", hasRandomIds ? "nexmark-random-ids" : "nexmark")
        : undefined),
  };
}
