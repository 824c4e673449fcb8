/** The results of releases are never recorded again: another plan needs a new statement version. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { parseReleasedStatements, resultOf } from "./released-statements.ts";

const ofVersions = ["1/ksql", "2/ksql", "3/ksql", "4/ksql", "2/stages", "3/stages", "4/stages"];
/** A later file has only the statements that are new in its release, or whose tables have new kinds of indexes. */
const releases = [
  {
    release: "0.11",
    countMin: 30,
    variants: [...ofVersions, "2/consistent", "3/consistent", "4/consistent", "4/shared"],
  },
  { release: "0.12", countMin: 20, variants: ["4/stages", "4/consistent", "4/shared"] },
];

for (const { release, countMin, variants } of releases) {
  const statements = parseReleasedStatements(
    readFileSync(new URL(`testdata/statements-${release}.tsv`, import.meta.url), "utf8"),
  );
  for (const variant of variants)
    test(`the statements of ${release} keep their fingerprints, columns, stores and records as ${variant}`, async () => {
      const changed: string[] = [];
      let count = 0;
      for (const each of statements) {
        const recorded = each.results.find((result) => result.startsWith(`${variant}=`));
        if (recorded === undefined) continue;
        count++;
        const result = await resultOf(each, recorded).catch(String);
        if (result !== recorded) changed.push(`${each.statement}\n  had ${recorded}, and has ${result}`);
      }
      assert(count >= countMin, `Only ${count} statements were planned.`);
      assert.equal(
        changed.length,
        0,
        `${changed.length} of ${count} have changed:\n${changed.slice(0, 10).join("\n")}`,
      );
    });
}
