/** Turns test files into steps, with a timeout for each test. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Step } from "../steps.ts";
import { packageOf, root, testTimeoutsMs, tierOf } from "./tiers.ts";
import { slowestFirst } from "./times.ts";

/** Matches files that change or measure their process. */
const needsOwnProcess = /"node:(v8|module)"|\bprocess\.(argv;|memoryUsage|resourceUsage|getActive|env\.\w+ = )/;

export const seedProperties: string = `--import=${import.meta.resolve("./seed-properties.ts")}`;

export function testArguments(tier: keyof typeof testTimeoutsMs, ...rest: string[]): string[] {
  return ["--test", seedProperties, "--test-reporter=spec", `--test-timeout=${testTimeoutsMs[tier]}`, ...rest];
}

export const slowStep = (file: string): Step => ({ name: file, node: testArguments("slow", file) });

/** The checks and all quick tests. */
export const npmTestStep: Step = { name: "npm test", node: ["tools/test.ts"] };

/** Slow files have a process each. The quick files of a package share one, and the largest packages start first. */
export function testSteps(files: readonly string[]): Step[] {
  const quick = files.filter((file) => tierOf(file) === "quick");
  const packages = [...Map.groupBy(quick, packageOf)].sort(([, a], [, b]) => b.length - a.length);
  return [
    ...slowestFirst(files.filter((file) => tierOf(file) === "slow").map(slowStep)),
    ...packages.flatMap(([name, ofPackage]) => quickSteps(name, ofPackage)),
  ];
}

function quickSteps(name: string, files: readonly string[]): Step[] {
  const alone = files.filter((file) => needsOwnProcess.test(readFileSync(join(root, file), "utf8")));
  const shared = files.filter((file) => !alone.includes(file));
  const bundle: Step = {
    name,
    node: testArguments("quick", "tools/tests/bundle.ts"),
    environment: { SAMSA_TEST_FILES: shared.join(",") },
  };
  return [
    ...(shared.length > 0 ? [bundle] : []),
    ...alone.map((file) => ({ name, node: testArguments("quick", file) })),
  ];
}
