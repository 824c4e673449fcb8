/** The programs of earlier releases keep their results, exit codes, callback arguments and repeated records. */
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";
import { programsDirectory, runProgram } from "./run-program.ts";

/** Do not update these: a program that needs an edit shows a break. */
const digests: Readonly<Record<string, string>> = {
  "0.5": "a021e45189b1f0f9686fd45bcb89b71fed8ea4bb",
  "0.6": "5d26125c927560e793e60c333ad4f4a6f6fe90f8",
  "0.7": "dcf5891103a02bdce420d1542b5d1402cd217292",
  "0.8": "2219f68356976b7342f8d128f307c7855de33855",
  "0.9": "f4a3ee7cffc1770337e9df896d154a66bfd4d95b",
  "0.10": "c12549ea9e5a621489383fd88a294fde447e0597",
  "0.11": "39be8c851e416aa9c8e064c12699082bee6db231",
};

test("the programs of each release are unchanged", () => {
  for (const release of readdirSync(programsDirectory)) {
    const files = readdirSync(join(programsDirectory, release)).sort();
    const text = files.map((name) => readFileSync(join(programsDirectory, release, name), "utf8")).join("");
    assert.equal(hash("sha1", text.replaceAll("\r", "")), digests[release], release);
  }
});

describe("released programs", { concurrency: 2 }, () => {
  test("0.5: close with a backlog takes about a second of work, and no record is repeated", async () => {
    const { handledDuringClose, repeated } = await runProgram("0.5/deploy.mjs");
    assert(handledDuringClose <= 25, `${handledDuringClose} records of 50 ms`);
    assert.equal(repeated, 0);
  });

  test("0.5: a handler keeps its default parameter, and only a failed record is repeated", async () => {
    const expected = { offsets: [0, 1, 2], failure: "down", consumed: ["a", "b", "b", "c"], shared: ["a", "b", "c"] };
    assert.deepEqual(await runProgram("0.5/handlers.mjs"), expected);
  });

  test("0.5: with SAMSA_COMPATIBILITY, a share consumer retries without a backoff and passes one argument", async () => {
    const { calls, durationMs } = await runProgram("0.5/retries.mjs", { compatibility: "0.5" });
    assert.deepEqual(calls, [[1], [2], [3], [4], [5]]);
    assert(durationMs < 5000, `${durationMs} ms`);
  });

  test("0.5: commands keep their exit codes, and a group continues at its offset", async () => {
    assert.deepEqual(await runProgram("0.5/commands.mjs"), { exitCodes: [0, 1, 0, 0, 0, 1], read: ["a\nb\n", "c\n"] });
  });

  const skipped = { row: { PAGE: "home" }, codes: ["records-skipped"] };

  test("0.5: with samsa.compatibility, health lists a skipped record and exits with 0", async () => {
    const result = await runProgram("0.5/health.mjs", { sql: true, properties: { "samsa.compatibility": "0.5" } });
    assert.partialDeepStrictEqual(result, { ...skipped, exitCode: 0, ok: true });
  });

  test("0.6: health exits with 1 for a skipped record", async () => {
    assert.partialDeepStrictEqual(await runProgram("0.5/health.mjs", { sql: true }), {
      ...skipped,
      exitCode: 1,
      ok: false,
    });
  });

  test("0.6: handlers get a context, an aborted record is repeated, and a share consumer has a backoff", async () => {
    const { calls, backoffMs } = await runProgram("0.6/contexts.mjs");
    assert.deepEqual(calls, Array(2).fill({ offset: 0, attempt: 1, reason: "ABORTED" }));
    assert(backoffMs >= 990, `${backoffMs} ms`);
  });

  test("0.6: jobs are retried, dead and delayed, and their handler gets one argument", async () => {
    assert.deepEqual(await runProgram("0.6/jobs.mjs"), {
      calls: ["shop flaky 1", "shop flaky 2", "shop nobody 1"],
      counts: { pending: 0, delayed: 1, dead: 1 },
      exitCode: 0,
    });
  });
});
