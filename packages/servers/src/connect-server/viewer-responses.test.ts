/** What users without ALTER on the cluster see of a problem. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createProblem } from "@samsa/health/problems";
import { allowAllAuthorizer } from "./permissions.ts";
import { redactSecretsForViewer } from "./viewer-responses.ts";

test("a user without ALTER sees the code of a problem, but not its details", async () => {
  const problems = [createProblem("values-changed", "orders", "The value 4111 is rounded.")];
  const shown = JSON.stringify(await redactSecretsForViewer(() => Promise.reject(new Error("denied")), problems));
  assert.match(shown, /values-changed/);
  assert.doesNotMatch(shown, /4111/);
  assert.deepEqual(await redactSecretsForViewer(allowAllAuthorizer, problems), problems);
});

test("a user without ALTER sees a source's positions, but not the details of the problems among its offsets", async () => {
  const sentences = JSON.stringify(["The header of a.csv is taken to be Ann,4111."]);
  const offsets = [
    { partition: { filename: "a.csv" }, offset: { position: 77 } },
    { partition: { samsa: "problem", code: "file-malformed" }, offset: { details: sentences } },
    { partition: { samsa: "differences" }, offset: { differences: sentences } },
  ];
  const shown = JSON.stringify(await redactSecretsForViewer(() => Promise.reject(new Error("denied")), { offsets }));
  assert.match(shown, /"position":77/);
  assert.doesNotMatch(shown, /4111/);
});
