/** The results of releases are never recorded again: another plan needs a new statement version. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parseReleasedStatements, resultOf } from "./released-statements.ts";

const statements = parseReleasedStatements(
  readFileSync(new URL("testdata/statements-0.11.tsv", import.meta.url), "utf8"),
);
const ofVersions = ["1/ksql", "2/ksql", "3/ksql", "4/ksql", "2/stages", "3/stages", "4/stages"];

for (const variant of [...ofVersions, "2/consistent", "3/consistent", "4/consistent", "4/shared"])
  test(`the statements of 0.11 keep their fingerprints, columns, stores and records as ${variant}`, async () => {
    const changed: string[] = [];
    let count = 0;
    for (const each of statements) {
      const recorded = each.results.find((result) => result.startsWith(`${variant}=`));
      if (recorded === undefined) continue;
      count++;
      const result = await resultOf(each, recorded).catch(String);
      if (result !== recorded) changed.push(`${each.statement}\n  had ${recorded}, and has ${result}`);
    }
    assert(count >= 30, `Only ${count} statements were planned.`);
    assert.equal(changed.length, 0, `${changed.length} of ${count} have changed:\n${changed.slice(0, 10).join("\n")}`);
  });
