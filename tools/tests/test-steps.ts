/** Turns test files into steps, with a timeout for each test. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Step } from "../steps.ts";
import { packageOf, root, testTimeoutsMs, tierOf } from "./tiers.ts";
import { secondsOf, slowestFirst } from "./times.ts";

/** Matches files that change or measure their process. */
const needsOwnProcess = /"node:(v8|module)"|\bprocess\.(argv;|memoryUsage|resourceUsage|getActive|env\.\w+ = )/;
const usesSimulation = /[sS]imulat/;
/** Matches files that leave their simulated world. */
const usesRealWorld = /startNode|RealWorld|count-calls|\bprocess\.|"node:(child_process|net|http|worker_threads)/;

/** By the recorded times. A longer file gains little from a shared process. */
const sharing = { fileSecondsMax: 8, stepSecondsMax: 40 };

/** These have most of the simulations. */
const sharingPackages = ["tests/simulation", "packages/broker", "packages/sql"];

const sourceOf = (file: string): string => readFileSync(join(root, file), "utf8");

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

/** Short simulations of a package share processes, because each would spend half its time on loading and compiling. */
export function sharedSlowSteps(files: readonly string[]): Step[] {
  const groups: string[][] = [];
  const shared = files.filter(isShortSimulation);
  for (const file of shared) {
    const last = groups.at(-1) ?? [];
    const hasRoom = secondsOf(sharedSlowStep([...last, file])) <= sharing.stepSecondsMax;
    if (hasRoom && packageOf(last[0] ?? "") === packageOf(file)) last.push(file);
    else groups.push([file]);
  }
  return [...files.filter((file) => !shared.includes(file)).map(slowStep), ...groups.map(sharedSlowStep)];
}

function isShortSimulation(file: string): boolean {
  if (!sharingPackages.includes(packageOf(file))) return false;
  const source = sourceOf(file);
  if (needsOwnProcess.test(source) || usesRealWorld.test(source)) return false;
  return usesSimulation.test(file + source) && secondsOf(slowStep(file)) <= sharing.fileSecondsMax;
}

function sharedSlowStep(files: readonly string[]): Step {
  const [first = "", ...others] = files;
  return others.length === 0 ? slowStep(first) : bundle("slow", `${first} and ${others.length} more`, files);
}

function bundle(tier: "quick" | "slow", name: string, files: readonly string[]): Step {
  return { name, node: testArguments(tier, "tools/tests/bundle.ts"), environment: { SAMSA_TEST_FILES: files.join() } };
}

function quickSteps(name: string, files: readonly string[]): Step[] {
  const alone = files.filter((file) => needsOwnProcess.test(sourceOf(file)));
  const shared = files.filter((file) => !alone.includes(file));
  return [
    ...(shared.length > 0 ? [bundle("quick", name, shared)] : []),
    ...alone.map((file) => ({ name, node: testArguments("quick", file) })),
  ];
}
