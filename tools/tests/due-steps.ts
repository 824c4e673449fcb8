/** Finds the steps that must run before a release. */
import { suiteSteps } from "../../tests/interop/src/suite-steps.ts";
import type { Step } from "../steps.ts";
import { affectedTests, filesThatDifferFrom, suitesOfChangedPackages } from "./changed.ts";
import { readPasses, recordsOfRuns } from "./passes.ts";
import { npmTestStep } from "./test-steps.ts";

/** A step is due if it has no pass, or if one of its packages has changed since its last pass. */
export function dueSteps<T extends Step>(steps: readonly T[]): T[] {
  const passes = readPasses();
  const due = new Set<T>();
  for (const [commit, ofCommit] of Map.groupBy(steps, ({ name }) => passes.get(name)?.commit)) {
    const affected = commit === undefined ? undefined : affectedSince(commit);
    for (const step of ofCommit) if (affected === undefined || affected.has(step.name)) due.add(step);
  }
  return steps.filter((step) => due.has(step));
}

/** Returns the names of the steps, or undefined if this clone does not have the commit. */
function affectedSince(commit: string): Set<string> | undefined {
  const changed = filesThatDifferFrom(commit)?.filter((file) => !recordsOfRuns.includes(file));
  if (changed === undefined) return undefined;
  const suites = suitesOfChangedPackages(changed).flatMap((suite) => suiteSteps(suite));
  // The checks of `npm test` read every file.
  const others = changed.length > 0 ? [npmTestStep] : [];
  return new Set([...affectedTests(changed), ...[...suites, ...others].map(({ name }) => name)]);
}
