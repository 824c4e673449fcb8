/** `SAMSA_RECORD=1 npm run interop -- views-postgres` records the digests, and without the variable shows a difference. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { digestOfResults, randomViewCase, runViewCase } from "./random-cases.ts";

for (const [dialect, file] of [
  ["ksqldb", "postgres-digests.txt"],
  ["postgresql", "postgres-digests-4.txt"],
] as const)
  test(`random views of the dialect ${dialect} have PostgreSQL's recorded rows after each step, with crashes, and so do pull queries`, async () => {
    const digests = readFileSync(new URL(`testdata/${file}`, import.meta.url), "utf8")
      .trim()
      .split(/\s+/);
    for (const [seed, digest] of digests.entries()) {
      const given = randomViewCase(seed, 8, dialect);
      assert.equal(digestOfResults(await runViewCase(given)), digest, `seed ${seed}: ${given.query}`);
    }
  });
