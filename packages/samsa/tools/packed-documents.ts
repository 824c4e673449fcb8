/** The documents of the package `samsa` that differ from those of the repository. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { chaptersOf, llmsTextOf } from "../../console/tools/manual/contents.mjs";
import { contentsSource, root } from "../../console/tools/manual/sources.mjs";

const read = (path: string): string => readFileSync(join(root, path), "utf8");

export function writePackedDocuments(staged: string, description: string): void {
  writeFileSync(join(staged, "README.md"), withPackageFirst(read("README.md")));
  writeFileSync(join(staged, "llms.txt"), llmsTextOf(chaptersOf(read(contentsSource)), description));
}

/** Readers of the package need no clone, so these two sections change places. */
function withPackageFirst(readme: string): string {
  const sections = readme.split(/^(?=## )/m);
  const find = (heading: string): string =>
    sections.find((section) => section.startsWith(`## ${heading}`)) ?? assert.fail(`README.md lacks "${heading}"`);
  const clone = find("Start from a clone");
  const project = find("In your own project");
  return sections.with(sections.indexOf(clone), project).with(sections.indexOf(project), clone).join("");
}
