/** The words after `npm run bench -- application`. */
import { homedir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { choose, parseCount } from "../arguments.ts";
import type { ViewSet } from "./shop.ts";

const releaseNames = ["samsa", "0.10"] as const;
const phaseNames = ["load", "20", "1000", "idle", "restart"] as const;
export type ReleaseName = (typeof releaseNames)[number];
/** A number means that many changes a second. */
export type PhaseName = (typeof phaseNames)[number];

export interface ApplicationOptions {
  readonly rows: number;
  readonly viewSets: readonly ViewSet[];
  /** The first one is always the load. */
  readonly phases: readonly PhaseName[];
  readonly releases: readonly ReleaseName[];
  readonly seconds: number;
  readonly rounds: number;
  /** The path of the results without its extension. */
  readonly out: string;
}

export const applicationUsage = `application takes: --short, --rows N, --views 3,30,different, --phases ${phaseNames.join()}, --releases ${releaseNames.join()}, --seconds N, --rounds N, --out PATH`;

/** Throws if a word is invalid. */
export function parseApplicationOptions(args: readonly string[]): ApplicationOptions {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const filters = { views: text, phases: text, releases: text };
  const options = { ...filters, rows: text, seconds: text, rounds: text, out: text, short: flag };
  const { values } = parseArgs({ args: [...args], options });
  const folder =
    args.length === 0 ? join(import.meta.dirname, "../../results") : join(homedir(), ".cache", "samsa-bench");
  return {
    rows: parseCount("rows", values.rows ?? (values.short ? "10000" : "1000000"), 1000),
    viewSets: (values.views ?? "3,30,different")
      .split(",")
      .map((set) => (set === "different" ? set : parseCount("views", set, 1))),
    phases: choose(phaseNames, values.phases && `load,${values.phases}`),
    releases: choose(releaseNames, values.releases),
    seconds: parseCount("seconds", values.seconds ?? (values.short ? "10" : "60"), 1),
    rounds: parseCount("rounds", values.rounds ?? (values.short ? "1" : "3"), 1),
    out: values.out ?? join(folder, "application"),
  };
}
