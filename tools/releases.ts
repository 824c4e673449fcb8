/** The table of releases in docs/upgrading.md. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

interface ReleasedCommit {
  /** Such as `0.11`. */
  readonly name: string;
  readonly commit: string;
}

const read = (path: string): string => readFileSync(join(import.meta.dirname, "..", path), "utf8");

export const version: string = JSON.parse(read("package.json")).version;
export const currentRelease: string = version.replace(/\.0$/, "");

/** The oldest is first. */
const earlierReleases: readonly ReleasedCommit[] = Array.from(
  read("docs/upgrading.md").matchAll(/^\| ([\d.]+) \| `([\da-f]+)` \|$/gm),
  ([, name = "", commit = ""]) => ({ name, commit }),
).filter(({ name }) => name !== currentRelease);

export const previousRelease: ReleasedCommit = earlierReleases.at(-1)!;
