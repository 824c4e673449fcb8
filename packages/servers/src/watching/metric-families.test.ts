/** The metrics of several cores on one page. */
import assert from "node:assert/strict";
import { Readable } from "node:stream";
import { test } from "node:test";
import { familiesOfCore, joinFamilies } from "./metric-families.ts";

test("the pages of two cores have each family once, and each sample has the label of its core", async () => {
  const header = (name: string) => `# HELP ${name} Some text\n# TYPE ${name} gauge\n`;
  const first = [`${header("a")}a 1\n`, `${header("b")}b{topic="x y{"} 2\n`];
  const second = [`${header("b")}b{} 3\n${header("c")}c_count 4\n`];
  const pages = [await familiesOfCore(Readable.from(first), 1), await familiesOfCore(Readable.from(second), 2)];
  assert.deepEqual(
    [...joinFamilies(pages)],
    [
      `${header("a")}a{core="1"} 1\n`,
      `${header("b")}b{core="1",topic="x y{"} 2\nb{core="2"} 3\n`,
      `${header("c")}c_count{core="2"} 4\n`,
    ],
  );
});
