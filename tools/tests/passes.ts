/** `passes.tsv` has the last commit at which each step passed in `npm run rotation`, and the time of that run. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Step } from "../steps.ts";
import { root } from "./tiers.ts";

interface Pass {
  readonly commit: string;
  /** In ISO 8601 and UTC, so that times sort as text. */
  readonly time: string;
}

/** By the name of the step. */
export type Passes = Map<string, Pass>;

export const passesFile = "tools/tests/passes.tsv";

export function readPasses(path: string = join(root, passesFile)): Passes {
  const lines = readFileSync(path, "utf8").match(/.+/g) ?? [];
  return new Map(
    lines.map((line) => line.split("\t")).map(([name = "", commit = "", time = ""]) => [name, { commit, time }]),
  );
}

export function writePasses(passes: Passes, path: string = join(root, passesFile)): void {
  const lines = Array.from(passes, ([name, { commit, time }]) => `${name}\t${commit}\t${time}\n`);
  writeFileSync(path, lines.sort().join(""));
}

/** Steps that have never passed come first, in their order. */
export function longestWithoutPassFirst<T extends Step>(steps: readonly T[], passes: Passes): T[] {
  const timeOf = ({ name }: Step): string => passes.get(name)?.time ?? "";
  return steps.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b)));
}

/** `commits` are those since a release, with their whole ids. */
export function notPassedSince(steps: readonly Step[], passes: Passes, commits: readonly string[]): Step[] {
  return steps.filter(({ name }) => {
    const pass = passes.get(name);
    return pass === undefined || !commits.some((commit) => commit.startsWith(pass.commit));
  });
}
