/** The test files of the repository. The name of a file determines its tier. */
import { join } from "node:path";
import { glob } from "../glob.ts";

export const root: string = join(import.meta.dirname, "..", "..");

const suffixes = ["slow", "interop", "browser"] as const;
export type Tier = "quick" | (typeof suffixes)[number];

/** For tests without a timeout of their own. They leave room for a busy machine. */
export const testTimeoutsMs = {
  quick: 2 * 60_000,
  slow: 10 * 60_000,
  browser: 3 * 60_000,
  interop: 30 * 60_000,
  soak: 24 * 60 * 60_000,
} as const;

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
