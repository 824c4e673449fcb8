/** Edits of texts with carriage returns. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { applyTextAreaEdit } from "./text-area-edit.ts";

test("editing a value in a text area of the console keeps the value's carriage returns", () => {
  assert.equal(applyTextAreaEdit("MSH|1\rPID|2\r", "MSH|1\nPID|3\n"), "MSH|1\rPID|3\r");
  assert.equal(applyTextAreaEdit("😀\r\nb\nc\rd", "😀\nB\nc\nd"), "😀\r\nB\nc\rd");
  assert.equal(applyTextAreaEdit("a\r\nb", "a\n\nb"), "a\r\n\r\nb");
  assert.equal(applyTextAreaEdit("a\r\nb\r\n", "ab\n"), "ab\r\n");
  assert.equal(applyTextAreaEdit("a\r\nb", ""), "");
});
