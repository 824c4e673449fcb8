/** The API check accepts a break only with its upgrade step. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Acceptance, checkBreaks } from "./accepted-breaks.ts";

const gone = "export client connect is gone";
const accepted: Acceptance = {
  release: "0.12",
  breaks: `# A comment\n\nStep: Renamed functions\n${gone}\n`,
  compatible: "# A comment\n",
  changelog: "### Upgrading from 0.12\n\n- **Renamed functions.** Call `open` instead of `connect`.\n",
};
const errorsOf = (found: readonly string[], changes: Partial<Acceptance> = {}): string =>
  checkBreaks(found, { ...accepted, ...changes }).join("\n");

test("a break passes if it is listed below a step of the changelog", () => {
  assert.equal(errorsOf([gone]), "");
});

test("a break fails if it is not listed, or is listed without a step", () => {
  assert.match(errorsOf([gone, "setting a is gone"]), /^setting a is gone\nThese changes break programs of 0\.12/);
  assert.match(errorsOf([gone], { breaks: gone }), /^api\/breaks\.txt names no step above this line: export/);
});

test("a break fails if the section of the last release lacks its step", () => {
  for (const [from, to] of [
    ["Renamed functions", "Other functions"],
    ["Upgrading from 0.12", "Upgrading from 0.11"],
    ["Upgrading from 0.12", "New"],
  ] as const)
    assert.equal(
      errorsOf([gone], { changelog: accepted.changelog.replace(from, to) }),
      'CHANGELOG.md has no step "Renamed functions" in "Upgrading from 0.12".',
    );
});

test("a change that breaks no program needs no step", () => {
  assert.equal(errorsOf([gone], { breaks: "", compatible: gone, changelog: "" }), "");
});

test("an entry fails if its change is no longer reported", () => {
  assert.match(errorsOf([]), /^Remove this line from api\/breaks\.txt/);
  assert.match(errorsOf([], { breaks: "", compatible: gone }), /^Remove this line from api\/compatible\.txt/);
});
