/** A syntax error is found where there is one, and exactly when `JSON.parse` finds one too. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { findJsonError } from "./json-error.ts";

test("a JSON syntax error is reported with its position and reason", () => {
  for (const [text, position, reason] of [
    ['{"a": 1,\n  "b": 2 "c": 3}', "2:10", /comma/],
    ['{"a": 1', "1:8", /closing bracket/],
    ['{"a": 1}}', "1:9", /ends before/],
    ["{'a': 1}", "1:2", /double quotes/],
    ['{"a": "x}', "1:7", /closing quote/],
    ['{"a": 1,}', "1:9", /name/],
    ['{"a": 01}', "1:7", /value/],
    ['{"a" 1}', "1:6", /colon/],
    ["[1, 2}", "1:6", /closing bracket/],
  ] as const) {
    const validationError = findJsonError(text);
    assert.equal(`${validationError?.line}:${validationError?.column}`, position, text);
    assert.match(validationError?.message ?? "", reason, text);
  }
});

test("a JSON syntax error is reported exactly when JSON.parse rejects the text", async () => {
  const isJson = (text: string): boolean => {
    try {
      JSON.parse(text);
      return true;
    } catch {
      return false;
    }
  };
  const signs = fc.string({
    unit: fc.constantFrom(...'{}[]:,"\\a0-1.eE+ \n\tu/', "true", "null", '"x"'),
    maxLength: 8,
  });
  await fc.assert(
    fc.property(fc.json(), fc.nat(30), fc.nat(3), signs, (json, at, removed, added) => {
      assert.equal(findJsonError(json), undefined);
      const changed = json.slice(0, at) + added + json.slice(at + removed);
      assert.equal(findJsonError(changed) === undefined, isJson(changed), changed);
      assert.equal(findJsonError(added) === undefined, isJson(added), added);
    }),
    { numRuns: 2000 },
  );
});
