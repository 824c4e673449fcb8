/** The test files of the repository. The name of a file determines its tier. */
import { join } from "node:path";
import { glob } from "../glob.ts";

export const root: string = join(import.meta.dirname, "..", "..");

const suffixes = ["slow", "interop", "browser"] as const;
type Tier = "quick" | (typeof suffixes)[number];

/** Paths from the root, with forward slashes. */
export const testFiles: readonly string[] = glob(
  ["{packages,tests}/*/{src,generator,tools}/**/*.test.ts", "{bench/src,tools}/**/*.test.ts"],
  { cwd: root, exclude: ["**/node_modules/**"] },
).sort();

export function tierOf(file: string): Tier {
  const suffix = /\.([^./]+)\.test\.ts$/.exec(file)?.[1];
  if (suffix === undefined) return "quick";
  const tier = suffixes.find((each) => each === suffix);
  if (tier === undefined) throw new Error(`${file}: "${suffix}" is not a tier; use ${suffixes.join(", ")} or none`);
  return tier;
}

export const filesOfTier = (tier: Tier): string[] => testFiles.filter((file) => tierOf(file) === tier);

/** These need only npm packages. */
export const quickAndSlowFiles: readonly string[] = testFiles.filter((file) =>
  ["quick", "slow"].includes(tierOf(file)),
);

/** The path without tier and extension. */
export const stemOf = (file: string): string => file.replace(/(\.[^./]+)?\.test\.ts$/, "");

/** Such as `packages/log`, `tests/crash` or `bench`. */
export const packageOf = (file: string): string => /^((packages|tests)\/)?[^/]*/.exec(file)?.[0] ?? "";
