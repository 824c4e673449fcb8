/** Finds the test files that a change can affect. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { glob } from "../glob.ts";
import { UsageError } from "./arguments.ts";
import { packageOf, root, testFiles } from "./tiers.ts";

interface Manifest {
  readonly name: string;
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
}

/** Every test runs with these files. */
const affectsAll = /^(package(-lock)?\.json$|bin\/|tools\/(run\.mjs|pinned-node))/;

const read = (file: string): string => readFileSync(join(root, file), "utf8");

/** The files that have changed since the branch left `base`, committed or not. */
export function changedFiles(base: string): string[] {
  const git = (...args: string[]) => {
    const { status, stdout, stderr, error } = spawnSync("git", args, { cwd: root, encoding: "utf8" });
    if (status === 0) return stdout.split("\0");
    throw new UsageError(`git cannot compare with ${base}: ${error?.message ?? stderr.split("\n")[0]}`);
  };
  return [
    ...git("diff", "-z", "--name-only", "--no-renames", "--merge-base", base, "--"),
    ...git("ls-files", "-z", "--others", "--exclude-standard"),
  ].filter((file) => file !== "");
}

/**
 * A test file affects itself, and another file of a package that package and all dependents. A page, or a file outside
 * the packages, affects the tests that name it or its top folder.
 */
export function affectedTests(changed: readonly string[]): readonly string[] {
  if (changed.some((file) => affectsAll.test(file))) return testFiles;
  const manifests = new Map(
    glob("{packages/*,tests/*,bench}/package.json", { cwd: root }).map((file) => [
      packageOf(file),
      JSON.parse(read(file)) as Manifest,
    ]),
  );
  const others = changed.filter((file) => !file.endsWith(".test.ts"));
  const affected = new Set(others.filter((file) => !file.endsWith(".md")).map(packageOf));
  for (const folder of affected) {
    const name = manifests.get(folder)?.name;
    for (const [other, { dependencies, devDependencies }] of manifests)
      if (name !== undefined && name in { ...dependencies, ...devDependencies }) affected.add(other);
  }
  // The tools import packages without a manifest of their own.
  if (affected.size > 0) affected.add("tools");
  const names = others.flatMap((file) => {
    if (!manifests.has(packageOf(file))) return [basename(file), `${packageOf(file)}/`];
    return file.endsWith(".md") ? [basename(file)] : [];
  });
  const hasName = (text: string) => names.some((name) => text.includes(name));
  return testFiles.filter((file) => changed.includes(file) || affected.has(packageOf(file)) || hasName(read(file)));
}
