/** The README's producer and consumer run in a clone that has not been built. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { forwardToSources } from "../tools/forward-to-sources.mjs";
import { startNode } from "./start/start-node.ts";

test("in a clone, the README's consumer prints what its producer has sent", async (context) => {
  const root = join(import.meta.dirname, "../../..");
  const clone = mkdtempSync(join(tmpdir(), "samsa-first-screen-"));
  context.after(() => rmSync(clone, { recursive: true, force: true }));
  cpSync(join(root, "package.json"), join(clone, "package.json"));
  forwardToSources(join(clone, "dist"));

  await using node = await startNode();
  const readme = readFileSync(join(root, "README.md"), "utf8").replaceAll("127.0.0.1:9092", node.bootstrapServers);
  for (const [, name = "", code = ""] of readme.matchAll(/<!-- file (\S+) -->\n```js\n(.*?)```/gs))
    writeFileSync(join(clone, name), code);
  const run = (...args: string[]) => promisify(execFile)(process.execPath, args, { cwd: clone });
  await run("produce.mjs", "1", "book");
  assert.equal((await run("consume.mjs")).stdout, "1 { item: 'book' }\n");
});
