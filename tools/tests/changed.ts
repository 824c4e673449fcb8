/** Finds the test files that a change can affect. */
import { execFileSync } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { packageOf, root, testFiles } from "./tiers.ts";

interface Manifest {
  readonly name: string;
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
}

const read = (file: string): string => readFileSync(join(root, file), "utf8");

/** The files that have changed since the branch left `base`, committed or not. */
export function changedFiles(base: string): string[] {
  const git = (...args: string[]) => execFileSync("git", args, { cwd: root, encoding: "utf8" }).split("\0");
  return [
    ...git("diff", "-z", "--name-only", "--no-renames", "--merge-base", base, "--"),
    ...git("ls-files", "-z", "--others", "--exclude-standard"),
  ].filter((file) => file !== "");
}

/**
 * A test file affects itself, and a page the tests that name it. Another file affects its package and all dependents,
 * or everything if it is in no package.
 */
export function affectedTests(changed: readonly string[]): readonly string[] {
  const manifests = new Map(
    globSync("{packages/*,tests/*,bench}/package.json", { cwd: root }).map((file) => [
      packageOf(file.replaceAll("\\", "/")),
      JSON.parse(read(file)) as Manifest,
    ]),
  );
  const affected = new Set(changed.filter((file) => !/\.(md|test\.ts)$/.test(file)).map(packageOf));
  for (const folder of affected) {
    const name = manifests.get(folder)?.name;
    if (name === undefined) return testFiles;
    for (const [other, { dependencies, devDependencies }] of manifests)
      if (name in { ...dependencies, ...devDependencies }) affected.add(other);
  }
  // The tools import packages without a manifest of their own.
  if (affected.size > 0) affected.add("tools");
  const pages = changed.filter((file) => file.endsWith(".md")).map((file) => basename(file));
  return testFiles.filter(
    (file) =>
      changed.includes(file) || affected.has(packageOf(file)) || pages.some((page) => read(file).includes(page)),
  );
}
