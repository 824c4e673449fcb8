/** Which items of the changelog count as upgrade steps. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { stepTitlesOf } from "./upgrade-steps.ts";

const changelog = `# Changelog

## 0.13.0

### Upgrading from 0.12

- **The option \`left\`.** Rename it to \`revoked\`.
- **A title without a text.**
- An item with **bold words** in it.

#### Brokers

- **Syncs.** Set \`flush.ms\`.

### New

- **A feature.** It is no step.

## 0.12.0

### Upgrading from 0.1

- **An older step.** Do this.
`;

test("a step has a title and a text, and is in the section of its release", () => {
  for (const text of [changelog, changelog.replaceAll("\n", "\r\n")])
    assert.deepEqual([...stepTitlesOf(text, "0.12")], ["The option `left`", "Syncs"]);
  assert.deepEqual([...stepTitlesOf(changelog, "0.1")], ["An older step"]);
});

test("a release without a section has no steps", () => {
  assert.deepEqual([...stepTitlesOf(changelog, "0.11")], []);
});
