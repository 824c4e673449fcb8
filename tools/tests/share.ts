/** What CI runs beyond `npm test`: a fixed core, and a share of the rest that depends on the commit. */
import { hash } from "node:crypto";
import { browserSuites } from "../../tests/browser/src/suites.ts";
import { type SuiteStep, suiteSteps } from "../../tests/interop/src/suite-steps.ts";
import { type Suite, suites } from "../../tests/interop/src/suites.ts";
import { testSteps } from "./test-steps.ts";
import { filesOfTier } from "./tiers.ts";
import { secondsOf, slowestFirst } from "./times.ts";

const coreFiles: readonly string[] = [
  "bench/src/hot-path.slow.test.ts",
  "packages/samsa/src/first-screen.slow.test.ts",
  "packages/samsa/src/security/route-guards.slow.test.ts",
  "tests/simulation/src/cluster/cluster.slow.test.ts",
  "tests/simulation/src/simulation.slow.test.ts",
];
/** The sums of the steps' times. Two steps run at once. */
export const shareSecondsMax = { slowFiles: 400, suites: 300 };

const allSuites = [...suites, ...browserSuites];
/** On Samsa, unless the suite tests a client against Apache Kafka only. */
const onFirstBroker = (suite: Suite): SuiteStep[] => suiteSteps(suite, suite.brokers[0]);

export const core: readonly SuiteStep[] = slowestFirst([
  ...allSuites.filter((suite) => suite.core).flatMap(onFirstBroker),
  ...testSteps(coreFiles),
]);

const otherFiles = testSteps(filesOfTier("slow").filter((file) => !coreFiles.includes(file)));
const otherSuites = allSuites.filter((suite) => !suite.core && !suite.soak).flatMap(onFirstBroker);

export function shareOf(commit: string): SuiteStep[] {
  return slowestFirst([
    ...draw(otherSuites, commit, shareSecondsMax.suites),
    ...draw(otherFiles, commit, shareSecondsMax.slowFiles),
  ]);
}

/** Shuffles the steps and takes those that fit. The first is always taken, so a long step gets its turn, too. */
function draw(steps: readonly SuiteStep[], commit: string, secondsMax: number): SuiteStep[] {
  const shuffled = steps
    .map((step) => ({ step, rank: hash("sha1", `${commit} ${step.name}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1));
  const taken: SuiteStep[] = [];
  let seconds = 0;
  for (const { step } of shuffled) {
    if (taken.length > 0 && seconds + secondsOf(step) > secondsMax) continue;
    taken.push(step);
    seconds += secondsOf(step);
  }
  return taken;
}
