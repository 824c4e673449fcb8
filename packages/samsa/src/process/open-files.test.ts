/** The number of open log files follows the process's limit. */
import assert from "node:assert";
import { test } from "node:test";
import { openFilesMaxForNode } from "./open-files.ts";

const limitsOf = (soft: string) => `Limit                     Soft Limit           Hard Limit           Units
Max processes             94815                94815                processes
Max open files            ${soft.padEnd(20)} 1048576              files
`;

test("openFilesMax is three quarters of the process limit, at most 100,000, and 4096 if unknown", () => {
  assert.strictEqual(openFilesMaxForNode(limitsOf("20000")), 15_000);
  assert.strictEqual(openFilesMaxForNode(limitsOf("1024")), 768);
  assert.strictEqual(openFilesMaxForNode(limitsOf("1048576")), 100_000);
  assert.strictEqual(openFilesMaxForNode(limitsOf("unlimited")), 4096);
  assert.strictEqual(openFilesMaxForNode(""), 4096);
});
