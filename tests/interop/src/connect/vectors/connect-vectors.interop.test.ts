/**
 * Runs the cases through Kafka's own transforms and converters, and compares the results with the vectors that
 * `packages/connect/src/configuration/kafka-vectors.slow.test.ts` checks Samsa against. `SAMSA_RECORD=1` writes them.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { paths } from "../../install.ts";
import { converterCases } from "./converter-cases.ts";
import { timeCases } from "./time-cases.ts";
import { transformCases } from "./transform-cases.ts";

const root = join(import.meta.dirname, "../../../../..");
const program = join(root, "tests/interop/clients/connect/ConnectVectors.java");
const vectors = join(root, "packages/connect/src/configuration/testdata/kafka-vectors.tsv");

test("the recorded test vectors match the results of Kafka's transforms and converters", () => {
  const cases = [...transformCases, ...timeCases, ...converterCases].map((each) => JSON.stringify(each));
  const options = ["-XX:TieredStopAtLevel=1", "-Dlog4j2.level=OFF", "-cp", join(paths.connectLibs, "*")];
  const output = execFileSync("java", [...options, program], { input: cases.join("\n"), encoding: "utf8" });
  const results = output.trimEnd().split("\n");
  assert.equal(results.length, cases.length);
  const lines = cases.map((each, index) => `${each}\t${results[index]}`);
  if (process.env.SAMSA_RECORD === "1") writeFileSync(vectors, `${lines.join("\n")}\n`);
  assert.deepEqual(readFileSync(vectors, "utf8").trimEnd().split("\n"), lines);
});
