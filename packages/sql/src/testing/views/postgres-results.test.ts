/** `SAMSA_RECORD=1 npm run interop -- views-postgres` records the digests, and without the variable shows a difference. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { digestOfResults, randomViewCase, runViewCase } from "./random-cases.ts";

const digests = readFileSync(new URL("testdata/postgres-digests.txt", import.meta.url), "utf8")
  .trim()
  .split(/\s+/);

test("random views have PostgreSQL's recorded rows after each step, with crashes, and so do pull queries", async () => {
  for (const [seed, digest] of digests.entries()) {
    const given = randomViewCase(seed);
    assert.equal(digestOfResults(await runViewCase(given)), digest, `seed ${seed}: ${given.query}`);
  }
});
