/** Previews of values on one line. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { buildBytesPreview } from "./preview-line.ts";

function lineOf(bytes: Buffer, size = bytes.length): string {
  return buildBytesPreview({ base64: bytes.toString("base64"), size })
    .map(({ text, mark }) => (mark === undefined ? text : `[${text}]`))
    .join("");
}

test("the record list previews a value on a single line", () => {
  assert.equal(lineOf(Buffer.from('{\n "a": 9007199254740993\n}')), '{"a":9007199254740993}');
  assert.equal(lineOf(Buffer.from('{"a": "cut'), 5000), '{"a": "cut');
  assert.equal(lineOf(Buffer.from("two\r\nlines")), "two lines");
  assert.equal(lineOf(Buffer.from([0, 0, 0, 0, 0, 0, 0, 7])), "7");
  assert.equal(lineOf(Buffer.from([0, 1, 2, 0xff, 0xfe])), "00 01 02 ff fe");
  assert.equal(lineOf(Buffer.from([...Buffer.from("nearly all text"), 0xff])), "nearly all text[FF]");
  assert.equal(lineOf(Buffer.from("a\u202eb")), "a[U+202E]b");
  assert.equal(lineOf(Buffer.alloc(0)), "");
});
