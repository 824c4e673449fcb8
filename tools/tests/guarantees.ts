/** Reads the table of guarantees, and checks that their tests have passed. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Step, StepResult } from "../steps.ts";
import { root, type Tier, tierOf } from "./tiers.ts";

export interface Guarantee {
  readonly file: string;
  /** A part of the test's title. */
  readonly title: string;
}

const page = "docs/reference/guarantees.md";

/** Throws for a row that is neither a heading nor names a test. */
export function parseGuarantees(text: string): Guarantee[] {
  const rows = (text.match(/^\|.*/gm) ?? []).slice(2).filter((row) => !/^\| \*\*[^|]+\*\* \| \|$/.test(row));
  return rows.map((row) => {
    const [, file, title] = /\| `([^`]+)`: "(.+)" \|$/.exec(row) ?? [];
    if (file === undefined || title === undefined) throw new Error(`${page} has a row without a test: ${row}`);
    return { file, title };
  });
}

export const guarantees: readonly Guarantee[] = parseGuarantees(readFileSync(join(root, page), "utf8"));

export function runsFile({ node, environment }: Step, file: string): boolean {
  return (environment?.SAMSA_TEST_FILES?.split(",") ?? node).includes(file);
}

/** The source of a test does not show whether a pattern selects it, or whether it skips itself. Its output does. */
export function checkGuarantees(
  results: readonly StepResult[],
  tiers: readonly Tier[],
  all: readonly Guarantee[] = guarantees,
): StepResult {
  const hasPassed = ({ file, title }: Guarantee): boolean =>
    results
      .filter(({ step }) => runsFile(step, file))
      .flatMap(({ output }) => output.match(/^ *✔ .*ms\)$/gm) ?? [])
      .some((line) => line.includes(title));
  const missing = all.filter((guarantee) => tiers.includes(tierOf(guarantee.file)) && !hasPassed(guarantee));
  return {
    step: { name: page, node: [] },
    status: missing.length === 0 ? "ok" : "FAILED",
    seconds: 0,
    output: missing.map(({ file, title }) => `This test has not passed: ${file}: "${title}"`).join("\n"),
  };
}
