/** Turns the arguments of `npm test` into test files. */
import { existsSync, readFileSync } from "node:fs";
import { basename, join, resolve, sep } from "node:path";
import { glob } from "../glob.ts";
import { packageOf, quickAndSlowFiles, root, stemOf, testFiles } from "./tiers.ts";

export class UsageError extends Error {}

export const isFileName = (argument: string): boolean => /\.[cm]?[jt]s$/.test(argument);

/** Returns the quick and slow tests of a package or folder, as paths from the root. */
export function filesIn(name: string, cwd: string): string[] {
  if (name.startsWith("-")) throw new UsageError(`${name} is not an option here.`);
  const isIn = (file: string) =>
    basename(packageOf(file)) === name.replace(/^@samsa\/|\/$/g, "") ||
    join(root, file).startsWith(resolve(cwd, name) + sep);
  const files = quickAndSlowFiles.filter(isIn);
  if (files.length > 0) return files;
  const packages = [...new Set(quickAndSlowFiles.map((file) => basename(packageOf(file))))].sort().join(", ");
  throw new UsageError(`"${name}" is not a package or folder with quick or slow tests. The packages are ${packages}.`);
}

/** Node ignores options after a file and a missing file among others, and counts a source file as a passed test. */
export function argumentsForNode(args: readonly string[], cwd: string): string[] {
  const isOption = (argument: string, index: number) =>
    argument.startsWith("-") || (/^-[^=]+$/.test(args[index - 1] ?? "") && !/\.test\.\w+$/.test(argument));
  const files = args.filter((argument, index) => !isOption(argument, index)).flatMap((name) => filesNamed(name, cwd));
  if (files.length === 0) throw new UsageError("Name a test file, a package or a folder.");
  return [...args.filter(isOption), ...new Set(files)];
}

/** A test file can be named without its tier or its folder, or by the source file beside it. */
function filesNamed(name: string, cwd: string): string[] {
  const path = resolve(cwd, name);
  if (!isFileName(name)) return filesIn(name, cwd).map((file) => join(root, file));
  const exists = existsSync(path);
  if (exists && (/\.test\.\w+$/.test(name) || readFileSync(path, "utf8").includes("node:test"))) return [name];
  const stem = stemOf(name.replace(/(?<!\.test)\.ts$/, ".test.ts"));
  const isNamed = (file: string) =>
    join(root, stemOf(file)) === resolve(cwd, stem) || (!exists && stemOf(file).endsWith(`/${stem}`));
  const files = /[*{]/.test(name) ? glob(name, { cwd }) : testFiles.filter(isNamed).map((file) => join(root, file));
  if (files.length > 0) return files;
  throw new UsageError(exists ? `${name} has no tests, and no test file has its name.` : `${name} does not exist.`);
}
