/** The words after `npm run bench -- application`. */
import { homedir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { choose, parseCount } from "../arguments.ts";
import { baseline, type ReleaseName, releaseNames } from "./releases.ts";
import type { ViewSet } from "./shop.ts";

const phaseNames = ["snapshot", "load", "20", "1000", "5000", "idle", "restart"] as const;
/** A number means that many changes a second. */
export type PhaseName = (typeof phaseNames)[number];

export interface Scenario {
  readonly rows: number;
  readonly views: ViewSet;
  /** The first two are always the snapshot and the load. */
  readonly phases: readonly PhaseName[];
  readonly releases: readonly ReleaseName[];
}

export interface ApplicationOptions {
  readonly scenarios: readonly Scenario[];
  readonly seconds: number;
  readonly rounds: number;
  readonly form: "bundle" | "sources";
  readonly profileFolder: string | undefined;
  /** The path of the results without its extension. */
  readonly out: string;
}

export const applicationUsage = `application takes: --short, --limits, --rows N, --views live,3,30,different, --phases ${phaseNames.join()}, --releases ${releaseNames.join()}, --seconds N, --rounds N, --sources, --cpu-prof FOLDER, --out PATH`;

const pair = ["samsa", baseline] as const;
/** Each cell that has a limit. Only the load needs a million rows. */
const limitScenarios: readonly Scenario[] = [
  { rows: 10_000, views: "live", phases: ["snapshot", "load", "20", "idle"], releases: pair },
  { rows: 10_000, views: 3, phases: ["snapshot", "load", "20"], releases: pair },
  { rows: 10_000, views: 30, phases: ["snapshot", "load", "1000", "5000"], releases: ["samsa"] },
  // It would need minutes to catch up with 5,000.
  { rows: 10_000, views: 30, phases: ["snapshot", "load", "1000"], releases: [baseline] },
  { rows: 1_000_000, views: 3, phases: ["snapshot", "load"], releases: ["samsa-lz4", ...pair] },
];

/** Throws if a word is invalid. */
export function parseApplicationOptions(args: readonly string[]): ApplicationOptions {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const filters = { views: text, phases: text, releases: text, rows: text };
  const modes = { short: flag, limits: flag, sources: flag, "cpu-prof": text };
  const { values } = parseArgs({
    args: [...args],
    options: { ...filters, ...modes, seconds: text, rounds: text, out: text },
  });
  if (values.limits && Object.keys(filters).some((name) => name in values))
    throw new Error("--limits chooses the rows, views, phases and releases itself");
  const folder =
    args.length === 0 ? join(import.meta.dirname, "../../results") : join(homedir(), ".cache", "samsa-bench");
  const scenarios = (values.views ?? "live,3,30,different").split(",").map(
    (set): Scenario => ({
      rows: parseCount("rows", values.rows ?? (values.short ? "10000" : "1000000"), 1000),
      views: set === "different" || set === "live" ? set : parseCount("views", set, 1),
      phases: choose(phaseNames, values.phases && `snapshot,load,${values.phases}`),
      releases: choose(releaseNames, values.releases ?? "samsa,samsa-lz4"),
    }),
  );
  const isBrief = values.short || values.limits;
  return {
    scenarios: values.limits ? limitScenarios : scenarios,
    seconds: parseCount("seconds", values.seconds ?? (isBrief ? "10" : "60"), 1),
    rounds: parseCount("rounds", values.rounds ?? (isBrief ? "1" : "3"), 1),
    form: values.sources ? "sources" : "bundle",
    profileFolder: values["cpu-prof"],
    out: values.out ?? join(folder, "application"),
  };
}
