/** Compiles the examples of the client's guides, and runs them one after the other on a node. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { startNode } from "samsa";
import { run } from "../processes.ts";
import { compileExamples } from "./compiled-examples.ts";

const directory = mkdtempSync(join(tmpdir(), "samsa-examples-"));
after(() => rmSync(directory, { recursive: true, force: true }));

test("each example of the client manual compiles and runs", async (context) => {
  await using node = await startNode();
  const { bootstrapServers } = node;
  const page = [
    "docs/develop/client.md",
    "docs/develop/consumers.md",
    "docs/reference/client-monitoring.md",
    "docs/reference/client-calls.md",
    "docs/develop/topic-tables.md",
  ];
  const files = await compileExamples({ page, entry: "client", bootstrapServers, directory });
  assert(files.length >= 7);
  for (const [index, file] of files.entries()) {
    await context.test(`example ${index + 1} of the client manual runs`, async () => {
      await run(process.execPath, [file], { cwd: directory, timeoutMs: 30_000 });
    });
  }
});
