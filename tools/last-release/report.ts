/** The report of a run, in which each difference needs its explanation in api/differences.txt. */
import { checkStep, stepPrefix } from "../upgrade-steps.ts";
import type { Comparison } from "./compare.ts";

export const differencesFile = "api/differences.txt";

export interface AcceptedDifference {
  readonly release: string;
  readonly step: string;
  readonly title: string;
}

/** Throws unless each line names an upgrade step that the changelog has, or says why it is no break. */
export function parseDifferences(text: string, changelog: string): AcceptedDifference[] {
  const lines = text.split(/\r?\n/).filter((line) => line !== "" && !line.startsWith("#"));
  return lines.map((line) => {
    const [release = "", step = "", title = "", explanation = ""] = line.split("\t");
    if (explanation.startsWith(stepPrefix)) {
      const error = checkStep(changelog, release, explanation.slice(stepPrefix.length));
      if (error !== undefined) throw new Error(`${differencesFile}: ${error}`);
    } else if (!/^No break: \S/.test(explanation))
      throw new Error(`${differencesFile}: this line must end with "Step: TITLE" or "No break: REASON": ${line}`);
    return { release, step, title };
  });
}

export interface Results {
  readonly release: string;
  /** The names of all selected steps of the release, also of those that have not run. */
  readonly steps: readonly string[];
  readonly comparisons: ReadonlyMap<string, Comparison>;
  /** Steps that could not run. */
  readonly notInstalled: readonly string[];
}

export interface Report {
  readonly text: string;
  readonly hasPassed: boolean;
}

export function reportOf(results: Results, differences: readonly AcceptedDifference[]): Report {
  const { release, steps, comparisons, notInstalled } = results;
  const lineOf = (step: string, title: string): string => `${release}\t${step}\t${title}`;
  const linesOf = (kind: Exclude<keyof Comparison, "passed">): string[] =>
    [...comparisons].flatMap(([step, comparison]) => comparison[kind].map((title) => lineOf(step, title)));
  const entries = differences.filter((entry) => entry.release === release);
  const accepted = entries.map(({ step, title }) => lineOf(step, title));
  const [differing, failingInBoth] = [linesOf("differing"), linesOf("failingInBoth")];
  const unexplained = differing.filter((line) => !accepted.includes(line));
  const outdated = entries
    .filter(({ step }) => comparisons.has(step) || !steps.includes(step))
    .map(({ step, title }) => lineOf(step, title))
    .filter((line) => !differing.includes(line) && !failingInBoth.includes(line));
  const passed = [...comparisons.values()].reduce((sum, each) => sum + each.passed, 0);
  const sections: readonly (readonly [string, readonly string[]])[] = [
    ["Accepted differences", differing.filter((line) => accepted.includes(line))],
    [`Not compared, because they fail with the package of ${release} too`, failingInBoth],
    ["Failed once, and passed when repeated", linesOf("flaky")],
    ["NOT RUN, because an installation has failed", notInstalled],
    [`NO LONGER DIFFERENT. Remove these lines from ${differencesFile}`, outdated],
    [`DIFFERENT. Repair each, or add its line to ${differencesFile}, with a tab and "Step: TITLE"`, unexplained],
  ];
  const hasPassed = passed > 0 && unexplained.length + outdated.length + notInstalled.length === 0;
  const text = [
    ...sections.flatMap(([heading, lines]) => (lines.length === 0 ? [] : [`${heading}:`, ...lines, ""])),
    `${comparisons.size} of ${steps.length} steps of ${release} have run, and ${passed} tests have passed.`,
    `npm run last-release ${hasPassed ? "passed" : "FAILED"}`,
  ].join("\n");
  return { text, hasPassed };
}
