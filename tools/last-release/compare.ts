/** Decides whether a step of a release has another result with the package under test than with the release's own. */
import type { StepResult } from "../steps.ts";

export type Run = Pick<StepResult, "status" | "output">;

export interface Comparison {
  /** The number of tests that have passed with the package under test. */
  readonly passed: number;
  /** Tests that fail twice with the package under test, and not with the release's. */
  readonly differing: readonly string[];
  /** Tests that do not pass with the release's package either. */
  readonly failingInBoth: readonly string[];
  /** Tests that have failed only in one of two runs. */
  readonly flaky: readonly string[];
}

/** The title of a crash, a hang, or any other failure that belongs to no test. */
export const wholeStep = "the whole step";

const passedIn = ({ output }: Run): string[] => output.match(/(?<=^\s*✔ ).*(?= \([\d.]+ms\)$)/gm) ?? [];

function failedIn({ status, output }: Run): string[] {
  if (status === "ok") return [];
  const [log = "", list = log] = output.split("✖ failing tests:");
  const titles: string[] = list.match(/(?<=^\s*✖ ).*(?= \([\d.]+ms\)$)/gm) ?? [];
  if (status === "HANGS" || titles.length === 0) titles.push(wholeStep);
  // Node's runner reports a crash under the name of the file.
  return [...new Set(titles.map((title) => (/^\S+\.test\.ts$/.test(title) ? wholeStep : title)))];
}

/** A step that passes runs once. */
export async function compare(runUnderTest: () => Promise<Run>, runRelease: () => Promise<Run>): Promise<Comparison> {
  const first = await runUnderTest();
  const passed = passedIn(first).length;
  const failed = failedIn(first);
  if (failed.length === 0) return { passed, differing: [], failingInBoth: [], flaky: [] };

  const control = await runRelease();
  const [passedThere, failedThere] = [passedIn(control), failedIn(control)];
  const failsThere = (title: string): boolean =>
    failedThere.includes(title) ||
    (failedThere.includes(wholeStep) && !passedThere.includes(title)) ||
    (title === wholeStep && failedThere.length > 0 && passedThere.length <= passed);
  const failingInBoth = failed.filter(failsThere);
  const suspects = failed.filter((title) => !failsThere(title));
  if (suspects.length === 0) return { passed, differing: [], failingInBoth, flaky: [] };

  const second = await runUnderTest();
  const hasPassed = (title: string): boolean =>
    title === wholeStep
      ? !failedIn(second).includes(title) && second.status === "ok"
      : passedIn(second).includes(title);
  const differing = suspects.filter((title) => !hasPassed(title) || failedIn(second).includes(title));
  return { passed, differing, failingInBoth, flaky: suspects.filter((title) => !differing.includes(title)) };
}
