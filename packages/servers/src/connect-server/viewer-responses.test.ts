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
