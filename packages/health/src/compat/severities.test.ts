/** The severity of a finding for a script that asks for an earlier release. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { compatibilityKey, healthCompatibilityKey, type Release } from "@samsa/env";
import { createFinding, findingCodes, isActionableFinding, releaseOfFinding } from "../checks/finding.ts";
import type { ConfigEntry } from "../state/cluster-state.ts";
import { withCompatibleSeverities } from "./severities.ts";

const findings = (["disk-slow", "records-skipped", "node-down"] as const).map((code) =>
  createFinding(code, "warning", { cause: "", advice: "" }),
);

function actionableCodes(own: Release | undefined, ...ofBrokers: string[]): string {
  const brokerConfigs = new Map(ofBrokers.map((value, id) => [id, [{ name: compatibilityKey, value } as ConfigEntry]]));
  const all = withCompatibleSeverities(findings, { brokerConfigs }, own);
  assert.equal(all.length, findings.length);
  return all.flatMap((each) => (isActionableFinding(each) ? [each.code] : [])).join(" ");
}

test("findings of a later release than the selected one are notices", () => {
  assert.equal(actionableCodes("0.4"), "node-down");
  assert.equal(actionableCodes("0.5"), "node-down");
  assert.equal(actionableCodes("0.6"), "records-skipped node-down");
  assert.equal(actionableCodes("0.7"), "disk-slow records-skipped node-down");
  assert.equal(actionableCodes(undefined), "disk-slow records-skipped node-down");
});

test("the earliest release of the brokers applies, unless the caller selects one", () => {
  assert.equal(actionableCodes(undefined, "0.7", "", "0.6"), "records-skipped node-down");
  assert.equal(actionableCodes("0.7", "0.5"), "disk-slow records-skipped node-down");
});

test("samsa.health.compatibility turns on the findings that samsa.compatibility would make notices", () => {
  const configs = [
    { name: compatibilityKey, value: "0.5" },
    { name: healthCompatibilityKey, value: "0.9" },
  ] as ConfigEntry[];
  const all = withCompatibleSeverities(findings, { brokerConfigs: new Map([[1, configs]]) }, undefined);
  assert(all.every(isActionableFinding));
});

test("a failed table and refused rows are a failed connector for the releases in which they failed it", () => {
  const ofTables = (["table-failed", "rows-refused"] as const).map((code) =>
    createFinding(code, "critical", { cause: "", advice: "" }),
  );
  const reported = (own: Release) =>
    withCompatibleSeverities(ofTables, { brokerConfigs: new Map() }, own).map(
      (each) => `${each.severity} ${each.code}`,
    );
  for (const release of ["0.5", "0.6"] as const)
    assert.deepEqual(reported(release), ["critical connector-failed", "critical connector-failed"]);
  assert.deepEqual(reported("0.7"), ["critical table-failed", "critical rows-refused"]);
});

test("a refusal of new groups is critical for every release", () => {
  const full = createFinding("client-state-full", "critical", { cause: "", advice: "" });
  assert.deepEqual(withCompatibleSeverities([full], { brokerConfigs: new Map() }, "0.7"), [full]);
});

test("a release gets no further codes after it was released", () => {
  const counts = ["0.4", "0.5", "0.6", "0.7", "0.8"].map(
    (release) => findingCodes.filter((code) => releaseOfFinding(code) === release).length,
  );
  assert.deepEqual(counts, [0, 28, 45, 5, 4], "a new code names the release that is in development");
});
