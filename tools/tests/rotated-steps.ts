/** The steps of `npm run rotation`: every test, each with the command that repeats it. */
import { isInFullRun, type SuiteStep, suiteSteps } from "../../tests/interop/src/suite-steps.ts";
import { allSuites } from "./changed.ts";
import { ciSteps } from "./ci.ts";
import { npmTestStep, testSteps } from "./test-steps.ts";
import { filesOfTier } from "./tiers.ts";

export interface RotatedStep extends SuiteStep {
  readonly command: string;
}

/** Those that CI does not run come first. */
export function rotatedSteps({ hasSoaks }: { readonly hasSoaks: boolean }): RotatedStep[] {
  const suites = allSuites.filter((suite) => isInFullRun(suite) || (hasSoaks && suite.soak));
  const steps: RotatedStep[] = [
    ...testSteps(filesOfTier("slow")).map((step) => ({
      ...step,
      mayRepeat: true,
      command: `npm test -- ${step.name}`,
    })),
    ...suites
      .flatMap((suite) => suiteSteps(suite))
      .map((step) => ({
        ...step,
        command: step.name.replace(/^(\w+) (\S+) on (\S+)$/, "SAMSA_INTEROP_BROKER=$3 npm run $1 -- $2"),
      })),
  ];
  const isInCi = (step: RotatedStep): boolean =>
    ciSteps.some(({ name, node }) => name === step.name && node.join() === step.node.join());
  return [...steps.filter((step) => !isInCi(step)), { ...npmTestStep, command: "npm test" }, ...steps.filter(isInCi)];
}
