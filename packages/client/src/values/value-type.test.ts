/** Texts arrive as they were written, or are refused. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text, textOrBytes } from "./value-type.ts";

test("text refuses half of a surrogate pair and invalid UTF-8, but not U+FFFD itself", () => {
  for (const type of [text, textOrBytes])
    assert.throws(() => type.encode("😀".slice(0, 1)), /half of a surrogate pair/);
  assert.throws(() => text.decode(Buffer.of(0, 0, 0, 200)), /not valid UTF-8/);
  assert.equal(text.decode(Buffer.from(text.encode("\ufffd😀"))), "\ufffd😀");
});
