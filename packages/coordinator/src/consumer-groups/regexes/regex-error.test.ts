/** Which regular expressions are accepted. */
import assert from "node:assert";
import { test } from "node:test";
import { invalidRegexError } from "./regex-error.ts";

test("ordinary subscription regexes are accepted, and regexes that are expensive to match are rejected", () => {
  const valid = [
    ".*",
    "orders-(eu|us)\\..+",
    "[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}",
    Array.from({ length: 200 }, (_, index) => `topic-${index}`).join("|"),
  ];
  for (const regex of valid) assert.strictEqual(invalidRegexError(regex), undefined, regex);
  const tooLarge = ["a?".repeat(3000), "((a|b)?c){1000}", "(a{100}){100}", "x{1000,}y{1000}z{2000}u{1000}"];
  for (const regex of tooLarge)
    assert.match(invalidRegexError(regex)?.message ?? "", /: expression too large\.$/, regex);
  assert.match(invalidRegexError("(")?.message ?? "", /: missing closing \)\.$/);
});
