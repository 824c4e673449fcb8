/**
 * The commit at which each step has last passed, and the time of that run.
 *
 * Runs append to a file that git ignores, so a run leaves the work tree clean, and concurrent runs lose no line.
 * `savePasses` copies these lines to the file that is committed.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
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
const localFile = "tools/tests/passes.local.tsv";

/** Runs write these files, and no test depends on them. */
export const recordsOfRuns: readonly string[] = [passesFile, "tools/tests/seconds.json"];

/** A failure has this word in the place of the commit. */
const failed = "failed";

/** The latest line of a step counts, so a failure cancels the passes before it. */
export function readPasses(): Passes {
  const lines = [passesFile, localFile]
    .map((file) => join(root, file))
    .filter((path) => existsSync(path))
    .flatMap((path) => readFileSync(path, "utf8").match(/.+/g) ?? [])
    .map((line) => line.split("\t"))
    .map(([name = "", commit = "", time = ""]) => ({ name, commit, time }))
    .sort((a, b) => a.time.localeCompare(b.time));
  const passes: Passes = new Map();
  for (const { name, commit, time } of lines) {
    if (commit === failed) passes.delete(name);
    else passes.set(name, { commit, time });
  }
  return passes;
}

const lineOf = (name: string, { commit, time }: Pass): string => `${name}\t${commit}\t${time}\n`;

export function appendPass(name: string, commit: string): void {
  appendFileSync(join(root, localFile), lineOf(name, { commit, time: new Date().toISOString().replace(/\.\d+/, "") }));
}

export const appendFailure = (name: string): void => appendPass(name, failed);

/** Leaves out the passes of steps that no longer exist. */
export function savePasses(steps: readonly Step[]): void {
  const names = new Set(steps.map(({ name }) => name));
  const lines = [...readPasses()].filter(([name]) => names.has(name)).map(([name, pass]) => lineOf(name, pass));
  writeFileSync(join(root, passesFile), lines.sort().join(""));
}

/** Steps that have never passed come first, in their order. */
export function longestWithoutPassFirst<T extends Step>(steps: readonly T[], passes: Passes): T[] {
  const timeOf = ({ name }: Step): string => passes.get(name)?.time ?? "";
  return steps.toSorted((a, b) => timeOf(a).localeCompare(timeOf(b)));
}
