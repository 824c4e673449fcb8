/** The README's first program runs in a clone that has not been built. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { forwardToSources } from "../tools/forward-to-sources.mjs";
import { startNode } from "./start/start-node.ts";

test("in a clone, the README's first program prints the records that it has sent", async (context) => {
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
  assert.equal((await run("log.mjs")).stdout, "0 { page: '/home' }\n");
  assert.equal((await run("log.mjs")).stdout, "0 { page: '/home' }\n1 { page: '/home' }\n");
});
