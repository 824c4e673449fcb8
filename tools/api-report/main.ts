/**
 * Writes api/current.txt, and compares it with api/released.txt. With --check nothing is written. The exit code is 1
 * for a break without an upgrade step, a stale report or a gap in a doc comment. It also writes the libraries'
 * reference, so that their declarations are bundled once.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { buildCommandLine } from "../../packages/samsa/src/command-line.ts";
import { bundledDeclarations, library } from "../../packages/samsa/tools/declarations.mjs";
import { readExports } from "../reference/library-exports.ts";
import { libraryPage } from "../reference/library-page.ts";
import { findMissingHelp } from "../reference/missing-help.ts";
import { writeFiles } from "../reference/write-files.ts";
import { previousRelease } from "../releases.ts";
import { checkBreaks } from "./accepted-breaks.ts";
import { addAcls, withAclTables } from "./acls.ts";
import { addCommand } from "./commands.ts";
import { addMetrics } from "./metrics.ts";
import { findBreaks, Report } from "./report.ts";
import { addRoutes } from "./routes.ts";
import { addSettings } from "./settings.ts";
import { addTimeouts } from "./timeouts.ts";
import { addTypes } from "./types.ts";

const root = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n");

const report = new Report();
const missingHelp: string[] = [];
const { exports } = JSON.parse(read("package.json")) as { exports: Record<string, object | string> };
for (const [path, target] of Object.entries(exports))
  report.add(`entry ${path}`, ...(typeof target === "string" ? [] : Object.keys(target)));
for (const [entry, path] of Object.entries({
  ...library,
  kafkajs: join(root, "packages/kafkajs/src/declarations.ts"),
})) {
  const declarations = await bundledDeclarations(path);
  addTypes(report, entry, declarations);
  // The API of kafkajs has its own manual, and opentelemetry exports nothing.
  if (entry === "kafkajs" || entry === "opentelemetry") continue;
  const exported = readExports(declarations);
  writeFiles({ [`docs/reference/api/${entry}.md`]: libraryPage(entry, exported) });
  missingHelp.push(...findMissingHelp(entry, exported));
}
addCommand(report, await buildCommandLine(() => true));
await addSettings(report);
await addRoutes(report);
addMetrics(report);
addTimeouts(report, read);
addAcls(report);
const permissionsPage = "docs/reference/permissions.md";
writeFiles({ [permissionsPage]: withAclTables(read(permissionsPage)) });

const errors = checkBreaks(findBreaks(Report.parse(read("api/released.txt")), report), {
  release: previousRelease.name,
  breaks: read("api/breaks.txt"),
  compatible: read("api/compatible.txt"),
  changelog: read("CHANGELOG.md"),
});
errors.push(...missingHelp);
writeFiles({ "api/current.txt": `${report}` });
for (const error of errors) console.error(error);
if (errors.length > 0) process.exitCode = 1;
