/**
 * Samsa's authorizer returns the same results as Apache Kafka's StandardAuthorizer for a million random cases. With
 * SAMSA_RECORD=1 some of them are recorded for the broker's own tests. SAMSA_SEED chooses other cases.
 */

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { testSeed as seed } from "@samsa/env/seeds";
import { formatAuthorizerDecisions } from "../../../../packages/broker/src/authorization/recorded-decisions.ts";
import { run } from "../processes.ts";
import { javaClient } from "../targets.ts";
import { randomPermissions } from "./random-permissions.ts";

const clusters = 4000;
const questions = 250;
const recordedClusters = 20;
const recordedQuestions = 50;
const recorded = join(import.meta.dirname, "../../../../packages/broker/src/authorization/testdata/decisions.jsonl");

test("a million random authorization requests get the same decisions as from Apache Kafka's authorizer", async () => {
  const all = [...randomPermissions(seed, { clusters, questions })];
  const [command, args] = javaClient("Permissions", []);
  const input = all.map((each) => `${JSON.stringify(each)}\n`).join("");
  const outputs = (await run(command, args, { input })).stdout.toString().trimEnd().split("\n");
  assert.equal(outputs.length, clusters);
  let allowed = 0;
  for (const [index, permissions] of all.entries()) {
    const expected = outputs[index] ?? "";
    const ours = formatAuthorizerDecisions(permissions);
    if (ours !== expected) {
      const first = [...expected].findIndex((result, at) => result !== ours[at]);
      const { settings, acls } = permissions;
      assert.fail(
        `Apache Kafka says ${expected[first]} to ${JSON.stringify([permissions.questions[first], settings, acls])}`,
      );
    }
    allowed += expected.replaceAll("0", "").length;
  }
  // If nearly all cases had the same result, the comparison would prove little.
  const share = allowed / (clusters * questions);
  assert(share > 0.2 && share < 0.8, `${share} are allowed`);
  if (process.env.SAMSA_RECORD === "1") {
    const lines = all.slice(0, recordedClusters).map((each, index) => {
      const few = { ...each, questions: each.questions.slice(0, recordedQuestions) };
      return `${JSON.stringify({ ...few, answers: outputs[index]?.slice(0, recordedQuestions) })}\n`;
    });
    writeFileSync(recorded, lines.join(""));
  }
});
