/** LIKE compared with regular expressions, and its time with patterns that cause backtracking elsewhere. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { LikePredicate } from "../../common/parser/expression-tree.ts";
import { varcharType } from "../../common/values/sql-type.ts";
import { compiledLiteral } from "./compiled.ts";
import { compileLike } from "./like.ts";

const at = { start: 0, end: 0 };

function isLike(text: string, pattern: string): boolean {
  const node: LikePredicate = {
    type: "like",
    value: { type: "text", value: text, at },
    pattern: { type: "text", value: pattern, at },
    at,
  };
  return (
    compileLike(node, compiledLiteral(varcharType, text), compiledLiteral(varcharType, pattern)).evaluate([]) === true
  );
}

test("LIKE matches the same strings as the equivalent regular expression", async () => {
  const texts = fc.string({ unit: fc.constantFrom("a", "b", "😀", "\n"), maxLength: 10 });
  const patterns = fc.string({ unit: fc.constantFrom("a", "b", "😀", "%", "_"), maxLength: 8 });
  const property = fc.property(texts, patterns, (text, pattern) => {
    const expected = new RegExp(`^${pattern.replaceAll("%", ".*").replaceAll("_", ".")}$`, "su").test(text);
    assert.equal(isLike(text, pattern), expected);
  });
  await fc.assert(property, { numRuns: 3_000 });
});

test("LIKE does not backtrack exponentially on a pattern with many wildcards that almost matches", () => {
  const text = "a".repeat(50_000);
  assert.equal(isLike(text, `${"%a".repeat(40)}%b`), false);
  assert.equal(isLike(text, `${"%a_a".repeat(40)}%b%`), false);
});
