/** The manual of the last release, whose programs must still work. */
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { extractCommit } from "../../bench/src/against/earlier-build.ts";
import { read } from "../reference/write-files.ts";
import { previousRelease } from "../releases.ts";
import { checkStep, stepPrefix } from "../upgrade-steps.ts";

/** Writes the pages of that manual to the folder, except those that an upgrade step has outdated. */
export function extractLastManual(folder: string): void {
  extractCommit(previousRelease.commit, folder, "README.md", "docs");
  for (const line of read("api/outdated-pages.txt").match(/^[^#\n].*/gm) ?? []) {
    const [page = "", title = ""] = line.split(`\t${stepPrefix}`);
    assert.ifError(checkStep(read("CHANGELOG.md"), previousRelease.name, title));
    rmSync(join(folder, page));
  }
}
