/** Formatted JSON keeps every significant character. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatJsonOnOneLine, tokenizeJson } from "./json-text.ts";

const laidOut = (text: string) =>
  tokenizeJson(text)
    ?.map((token) => token.text)
    .join("");

test("the console indents JSON as JSON.stringify does", () => {
  const value = { a: [1, { b: null }, [], {}], "c:,{": 'x "quoted" \\ \n', d: true, e: -1.5 };
  for (const text of [JSON.stringify(value), JSON.stringify(value, undefined, 7), "[]", '"x"', "3"])
    assert.equal(laidOut(text), JSON.stringify(JSON.parse(text), undefined, 2));
});

test("formatting JSON preserves 64-bit numbers, duplicate keys and unusual number notations", () => {
  const text = '{"id":9223372036854775807,"id":1.0e+2,"s":"\\u0041"}';
  assert.equal(laidOut(text), '{\n  "id": 9223372036854775807,\n  "id": 1.0e+2,\n  "s": "\\u0041"\n}');
  assert.equal(formatJsonOnOneLine(' { "a" : [ 9007199254740993 , " x " ] } '), '{"a":[9007199254740993," x "]}');
});

test("the console does not format text that is not JSON", () => {
  for (const text of ["", "{", "{a:1}", "hello", "1 2", "NaN"]) {
    assert.equal(tokenizeJson(text), undefined);
    assert.equal(formatJsonOnOneLine(text), undefined);
  }
});

test("the console formats truncated JSON up to the point of truncation", () => {
  const text = JSON.stringify({ id: 9, list: [1, 'a " \\ b', { c: null }], end: "text" });
  for (let length = 1; length < text.length; length++) {
    const cut = text.slice(0, length);
    const shown = tokenizeJson(cut, false)
      ?.map((token) => token.text)
      .join("");
    assert.equal(shown?.replaceAll(/\s/gu, ""), cut.replaceAll(/\s/gu, ""));
  }
  assert.equal(tokenizeJson("plain {}", false), undefined);
});
