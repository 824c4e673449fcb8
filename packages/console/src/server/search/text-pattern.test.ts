/** Finds text in bytes, including text that JSON has escaped. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { compileTextPattern } from "./text-pattern.ts";

const isFound = (text: string, written: string | Buffer, matchCase = false): boolean =>
  compileTextPattern(text, { matchCase }).isIn(Buffer.from(written as string));

test("a text search ignores case unless it is case-sensitive", () => {
  assert(isFound("ÉCOLE", "une école"));
  assert(isFound("straße", "STRASSE"));
  assert(!isFound("École", "une école", true));
  assert(isFound("école", "une école", true));
  assert(!isFound("ecole", "une école"));
});

test("regular expression characters in a search text match literally", () => {
  assert(isFound("a.b*[c]$", "x a.b*[c]$ y"));
  assert(!isFound("a.b", "axb"));
});

test("a text search finds characters that JSON has escaped", () => {
  assert(isFound("école", String.raw`{"name":"\u00c9cole"}`));
  assert(isFound("😀 ok", String.raw`"\uD83D\uDE00 ok"`));
  assert(isFound('say "hi"', JSON.stringify('say "hi"')));
  assert(isFound("a/b", String.raw`"a\/b"`));
  assert(isFound("a\nb", JSON.stringify("a\nb")));
  assert(!isFound("école", String.raw`{"name":"\u00c8cole"}`));
});

test("a text search ignores white space around JSON punctuation", () => {
  const pretty = JSON.stringify({ orderId: "ORD-012345", tags: ["a b", "c"] }, null, 2);
  for (const text of ['"orderId":"ORD-012345"', '"orderId" : "ORD-0', '{"orderId":"ORD-012345","tags":["a b","c"]}'])
    for (const written of [pretty, pretty.replaceAll(/\n */g, " ")]) assert(isFound(text, written), text);
  assert(isFound('{ "a": 1 }', '{"a":1}'));
  assert(!isFound('"ab"', '"a b"'));
});

test("a text search finds a random string both in plain text and JSON-escaped", async () => {
  const unit = fc.constantFrom(...'aBkéÉßŉİıK\\"/\n\t\0\u2028😀{}$.*[日');
  const text = fc.string({ unit, minLength: 1, maxLength: 12 });
  await fc.assert(
    fc.property(text, text, fc.boolean(), (expected, before, matchCase) => {
      assert(isFound(expected, `${before}${expected}!`, matchCase));
      assert(isFound(expected, JSON.stringify({ before, expected }), matchCase));
      const pattern = compileTextPattern(expected, { matchCase });
      assert(pattern.bytesMax >= Buffer.byteLength(JSON.stringify(expected)) - 2);
    }),
  );
});
