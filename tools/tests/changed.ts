/** Finds the test files and suites that a change can affect. */
import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { browserSuites } from "../../tests/browser/src/suites.ts";
import { fileOf, isInFullRun } from "../../tests/interop/src/suite-steps.ts";
import { type Suite, suites } from "../../tests/interop/src/suites.ts";
import { glob } from "../glob.ts";
import { UsageError } from "./arguments.ts";
import { packageOf, quickAndSlowFiles, root } from "./tiers.ts";

interface Manifest {
  readonly name: string;
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
}

/** Every test runs with these files. */
const affectsAll = /^(package(-lock)?\.json$|bin\/|tools\/run\.mjs)/;

export const allSuites: readonly Suite[] = [...suites, ...browserSuites];

const read = (file: string): string => readFileSync(join(root, file), "utf8");

const git = (...args: string[]): SpawnSyncReturns<string> =>
  spawnSync("git", args, { cwd: root, encoding: "utf8", maxBuffer: Number.POSITIVE_INFINITY });

/** The files that have changed since the branch left `base`, committed or not. */
export function changedFiles(base: string): string[] {
  const { status, stdout, stderr, error } = git(
    "diff",
    "-z",
    "--name-only",
    "--no-renames",
    "--merge-base",
    base,
    "--",
  );
  if (status !== 0) throw new UsageError(`git cannot compare with ${base}: ${error?.message ?? stderr.split("\n")[0]}`);
  const untracked = git("ls-files", "-z", "--others", "--exclude-standard").stdout;
  return `${stdout}${untracked}`.split("\0").filter((file) => file !== "");
}

const manifests: ReadonlyMap<string, Manifest> = new Map(
  glob("{packages/*,tests/*,bench}/package.json", { cwd: root }).map((file) => [
    packageOf(file),
    JSON.parse(read(file)),
  ]),
);

function withDependents(folders: readonly string[]): Set<string> {
  const affected = new Set(folders);
  const uses = (dependencies: Manifest["dependencies"], folder: string) =>
    (manifests.get(folder)?.name ?? "") in (dependencies ?? {});
  for (const folder of affected)
    for (const [other, { dependencies }] of manifests) if (uses(dependencies, folder)) affected.add(other);
  // `samsa` and `servers` contain every package, but the tests of other packages only start a broker with them.
  const helpers = affected.has("packages/broker") ? [...affected] : folders;
  for (const [other, { devDependencies }] of manifests)
    if (helpers.some((folder) => uses(devDependencies, folder))) affected.add(other);
  // The tools import packages without a manifest of their own.
  return affected.size > 0 ? affected.add("tools") : affected;
}

/**
 * Returns quick and slow files. A test file affects itself, and another file of a package that package and its
 * dependents. A page, or a file outside the packages, affects the tests that name it or its top folder.
 */
export function affectedTests(changed: readonly string[]): readonly string[] {
  if (changed.some((file) => affectsAll.test(file))) return quickAndSlowFiles;
  const others = changed.filter((file) => !file.endsWith(".test.ts"));
  const affected = withDependents(others.filter((file) => !file.endsWith(".md")).map(packageOf));
  const names = others.flatMap((file) => {
    if (!manifests.has(packageOf(file))) return [basename(file), `${packageOf(file)}/`];
    return file.endsWith(".md") ? [basename(file)] : [];
  });
  const hasName = (text: string) => names.some((name) => text.includes(name));
  return quickAndSlowFiles.filter(
    (file) => changed.includes(file) || affected.has(packageOf(file)) || hasName(read(file)),
  );
}

/** A suite is affected by its file, the helpers beside it, and the folders that it covers. */
export function affectedSuites(changed: readonly string[]): Suite[] {
  const sources = changed.filter((file) => !/\.test\.ts$|^(packages|tests)\/.*\.md$/.test(file));
  const hasChanged = (path: string) => sources.some((source) => `${source}/`.startsWith(`${path}/`));
  return allSuites.filter(isInFullRun).filter((suite) => {
    const file = fileOf(suite);
    return changed.includes(file) || [dirname(file), ...suite.covers].some(hasChanged);
  });
}
