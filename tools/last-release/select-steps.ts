/** Selects the steps of a release: each page of its manual, and its tests that use only public interfaces. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as PageSteps from "../../tests/interop/src/manual/steps.ts";
import type * as SuiteSteps from "../../tests/interop/src/suite-steps.ts";
import type * as Suites from "../../tests/interop/src/suites.ts";
import { glob } from "../glob.ts";
import type * as TestSteps from "../tests/test-steps.ts";
import type * as Tiers from "../tests/tiers.ts";
import type * as Times from "../tests/times.ts";
import { type ReleaseSources, type Uses, usesOnlyPublicInterfaces } from "./release-sources.ts";

export interface ReleaseStep extends SuiteSteps.SuiteStep {
  /** From the root. */
  readonly file: string;
  readonly uses: Uses;
  readonly expectedSeconds: number;
}

export interface Selection {
  /** The manual comes first, and then the shortest steps. */
  readonly selected: readonly ReleaseStep[];
  readonly leftOut: readonly ReleaseStep[];
  /** Installs the programs that the release's suite needs, in the versions of the release. */
  installFor(step: ReleaseStep): void;
}

/** The quick files have no recorded times. */
const quickFileSeconds = 2;

/** The release's own lists and functions say how each of its tests runs. The console's pages are no interface. */
export async function selectSteps(sources: ReleaseSources): Promise<Selection> {
  const load = <T>(path: string): Promise<T> => import(pathToFileURL(join(sources.root, path)).href);
  const { suites } = await load<typeof Suites>("tests/interop/src/suites.ts");
  const { fileOf, installFor, isInFullRun, suiteSteps } = await load<typeof SuiteSteps>(
    "tests/interop/src/suite-steps.ts",
  );
  const { quickAndSlowFiles, tierOf } = await load<typeof Tiers>("tools/tests/tiers.ts");
  const { testArguments } = await load<typeof TestSteps>("tools/tests/test-steps.ts");
  const { secondsOf } = await load<typeof Times>("tools/tests/times.ts");
  const { stepsOf } = await load<typeof PageSteps>("tests/interop/src/manual/steps.ts");

  const describe = (step: SuiteSteps.SuiteStep, file: string): ReleaseStep => ({
    ...step,
    file,
    uses: sources.usesOf(join(sources.root, file)),
    expectedSeconds: tierOf(file) === "quick" ? quickFileSeconds : secondsOf(step),
  });
  const pages = glob(["README.md", "docs/**/*.md"], { cwd: sources.root })
    .filter((page) => stepsOf(readFileSync(join(sources.root, page), "utf8")).length > 0)
    .sort();
  const ofSuites = suites.filter(isInFullRun).flatMap((suite) =>
    // A suite that runs only on Apache Kafka tests the client.
    suiteSteps(suite, suite.brokers[0])
      .map((step) => describe(step, fileOf(suite)))
      .flatMap((step) => (suite.name === "manual" ? forEachPage(step, pages) : [step])),
  );
  const ofFiles = quickAndSlowFiles.map((file) =>
    describe({ name: file, node: testArguments("slow", "--test-force-exit", file) }, file),
  );
  const rank = ({ file, expectedSeconds }: ReleaseStep): number => (file.includes("/manual/") ? 0 : expectedSeconds);
  const steps = [...ofSuites, ...ofFiles].sort((a, b) => rank(a) - rank(b));
  const manual = steps.find(({ name }) => name === "manual README.md");
  assert(manual && usesOnlyPublicInterfaces(manual.uses), "The release's manual is not selected.");
  const installed = new Set<string>();
  return {
    selected: steps.filter(({ uses }) => usesOnlyPublicInterfaces(uses)),
    leftOut: steps.filter(({ uses }) => !usesOnlyPublicInterfaces(uses)),
    installFor(step) {
      const needs = step.needs?.filter((need) => !installed.has(need)) ?? [];
      installFor([{ ...step, needs }]);
      for (const need of needs) installed.add(need);
    },
  };
}

/** A page that fails is then repeated alone. */
function forEachPage(manual: ReleaseStep, pages: readonly string[]): ReleaseStep[] {
  return pages.map((page) => ({
    ...manual,
    name: `manual ${page}`,
    environment: { ...manual.environment, SAMSA_PAGE: `^${page}$` },
    expectedSeconds: Math.ceil(manual.expectedSeconds / pages.length),
  }));
}
