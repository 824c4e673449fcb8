/** Follows the README and each guide in an empty folder. `SAMSA_PAGE` selects the pages whose path matches it. */
import assert from "node:assert/strict";
import { chmodSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { newExternalDirectory } from "../package/packed-package.ts";
import { run } from "../processes.ts";
import { namespaces } from "./machines.ts";
import { manualRoot } from "./manual-root.ts";
import { stepsOf } from "./steps.ts";

const selected = new RegExp(process.env.SAMSA_PAGE ?? "");
const pages = globSync(["README.md", "docs/**/*.md"], { cwd: manualRoot }).filter(
  (page) => selected.test(page) && stepsOf(readFileSync(join(manualRoot, page), "utf8")).length > 0,
);
assert(pages.length > 0, "no page has steps");

for (const page of pages) {
  test(`the steps of ${page} succeed in their order, with the output that it shows`, async () => {
    const cwd = newExternalDirectory();
    // PostgreSQL runs as another user.
    chmodSync(cwd, 0o755);
    const program = [process.execPath, join(import.meta.dirname, "follow-page.ts"), page];
    await run("unshare", [...namespaces, ...program], { cwd, env: { TMPDIR: cwd }, timeoutMs: 300_000 });
  });
}
