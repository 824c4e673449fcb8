/** JSON is found by its contents, whatever the order of its fields. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseJsonWithBigints } from "../records/record-value.ts";
import { compileJsonMemberPattern } from "./json-members.ts";

const isFound = (text: string, json: string, matchCase = false) =>
  compileJsonMemberPattern(text, matchCase)?.isIn(parseJsonWithBigints(json));

test("a JSON search matches object members in any order, at any depth, among other members", () => {
  const order = '{"id":9007199254740993,"customer":{"city":"Oslo","name":"Ada"},"lines":[{"count":3,"article":"B"}]}';
  assert(isFound('"name":"ada", "city":"OSLO"', order));
  assert(isFound('{"article":"B","count":3}', order));
  assert(isFound('{"customer":{"name":"Ada"},"id":9007199254740993}', order));
  assert(!isFound('{"customer":{"name":"Ada"},"id":9007199254740992}', order));
  assert(!isFound('"name":"Ada","count":3', order), "they have to be in the same object");
  assert(!isFound('"name":"ada","city":"Oslo"', order, true));
});

test("a search term that is not a JSON object is searched as text", () => {
  for (const text of ['"a":1', "a, b", "12", '["a","b"]', '{"a":'])
    assert.equal(compileJsonMemberPattern(text, false), undefined);
});

test("JSON nested deeper than the call stack does not crash a search", () => {
  const depth = 200_000;
  assert(!isFound('{"a":1}', `${"[".repeat(depth)}${"]".repeat(depth)}`));
});
