/** How the steps of a page are found, and how their output is compared. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { hasLines, stepsOf } from "./steps.ts";

test("only marked blocks are steps, and only a text block directly after one is its output", () => {
  const page = "```sh\na\n```\n\n<!-- run -->\n```sh\nb\n```\n\n<!-- poll -->\n```sh\nc\n```\n\n```text\nd\n```\n";
  assert.deepEqual(stepsOf(page), [
    { kind: "run", file: undefined, code: "b", output: "" },
    { kind: "poll", file: undefined, code: "c", output: "d" },
  ]);
});

test("shown output matches whole lines in their order", () => {
  const printed = "CITY  CENTS\nLima    300\nOslo    800\n";
  assert(hasLines(printed, "CITY CENTS\nOslo …"));
  for (const shown of ["Oslo 80", "Oslo 8.0", "Oslo 800\nLima 300", "Oslo 800\nOslo 800"])
    assert(!hasLines(printed, shown), shown);
});
