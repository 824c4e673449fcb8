/** Compiles the programs of the guides, and runs them on one node, as a reader of several pages would. */
import assert from "node:assert/strict";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { format } from "node:util";
import { startNode } from "samsa";
import { compileExamples } from "./compiled-examples.ts";
import { manualRoot } from "./manual-root.ts";
import { guidesWithPrograms } from "./programs.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-examples-"));
after(() => rmSync(directory, { recursive: true, force: true }));

/** The manual of the last release can lack some of these pages. */
const pages = [
  ...guidesWithPrograms.map((name) => `docs/develop/${name}.md`),
  "docs/reference/client.md",
  "docs/reference/client-calls.md",
].filter((page) => process.env.SAMSA_MANUAL === undefined || existsSync(join(manualRoot, page)));

test("each program of the guides compiles, and prints what its page shows", async (context) => {
  await using node = await startNode();
  const programs = await compileExamples(pages, node.bootstrapServers, directory);
  assert(programs.filter(({ output }) => output !== "").length > 20);
  const previous = process.cwd();
  process.chdir(directory);
  context.after(() => process.chdir(previous));
  // manual.interop.test.ts runs those that belong to steps.
  for (const { path, output } of programs.filter(({ file }) => file === undefined)) {
    await context.test(basename(path), async ({ mock }) => {
      const log = mock.method(console, "log", () => {});
      // A process for each program would spend a second on loading the library.
      await import(pathToFileURL(path).href);
      if (output !== "") assert.equal(log.mock.calls.map((call) => `${format(...call.arguments)}\n`).join(""), output);
    });
  }
});
