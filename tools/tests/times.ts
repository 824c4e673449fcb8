/** The approximate times of slow files and suites. They order the steps, and divide a release's run into portions. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Step, StepResult } from "../steps.ts";

const path = join(import.meta.dirname, "seconds.json");
const recorded = JSON.parse(readFileSync(path, "utf8")) as Record<string, number>;
const assumedSeconds = { slowFile: 12, suite: 150 };

const isSuite = ({ environment }: Step): boolean => environment?.SAMSA_INTEROP_BROKER !== undefined;

/** A process with several files counts as the sum of these. */
export function secondsOf(step: Step): number {
  const names = step.environment?.SAMSA_TEST_FILES?.split(",") ?? [step.name];
  const assumed = assumedSeconds[isSuite(step) ? "suite" : "slowFile"];
  return names.reduce((sum, name) => sum + (recorded[name] ?? assumed), 0);
}

export function slowestFirst<T extends Step>(steps: readonly T[]): T[] {
  return steps.toSorted((a, b) => secondsOf(b) - secondsOf(a));
}

export function printTimes(steps: readonly Step[]): void {
  for (const step of steps) console.log(`${String(secondsOf(step)).padStart(5)} s  ${step.name}`);
}

/** Does nothing without `SAMSA_RECORD_TIMES`. */
export function recordTimes(results: readonly StepResult[]): void {
  if (process.env.SAMSA_RECORD_TIMES === undefined) return;
  for (const { step, status, seconds } of results)
    if (status === "ok" && (isSuite(step) || step.name.endsWith(".test.ts"))) recorded[step.name] = Math.ceil(seconds);
  writeFileSync(path, `${JSON.stringify(recorded, Object.keys(recorded).sort(), 2)}\n`);
}
