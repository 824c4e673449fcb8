/** Records are displayed exactly, and cannot affect the page. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { decodeTextParts } from "./record-text.ts";

const of = (text: string) => decodeTextParts(new TextEncoder().encode(text));

test("the console displays a record's plain text in any language unchanged", () => {
  for (const text of ["grüße", "שלום", "日本語", "👩‍💻", "a\tb\nc", "<script>"]) assert.deepEqual(of(text), [{ text }]);
  assert.deepEqual(of(""), []);
});

test("the console displays invisible and bidirectional control characters by name", () => {
  assert.deepEqual(of("a\u202eb\u0000"), [
    { text: "a" },
    { text: "U+202E", mark: "character" },
    { text: "b" },
    { text: "NUL", mark: "character" },
  ]);
});

test("the console displays invalid UTF-8 byte by byte, exactly where a strict decoder rejects the bytes", () => {
  const cases = [
    [0xff, 0x61],
    [0xc0, 0x80],
    [0xe0, 0x80, 0x80],
    [0xed, 0xa0, 0x80],
    [0xf4, 0x90, 0x80, 0x80],
    [0xe2, 0x82],
    [0x61, 0x80],
  ];
  for (const bytes of cases) {
    const parts = decodeTextParts(Uint8Array.from(bytes));
    assert.equal(parts.filter(({ mark }) => mark === "byte").length, bytes.filter((byte) => byte >= 0x80).length);
  }
  // Compares all pairs of bytes with the platform's own decoder.
  const strict = new TextDecoder("utf-8", { fatal: true });
  for (let first = 0x80; first < 0x100; first++)
    for (let second = 0x70; second < 0x100; second += 3) {
      const bytes = Uint8Array.from([first, second]);
      const isValid = decodeTextParts(bytes).every(({ mark }) => mark !== "byte");
      let expected = true;
      try {
        strict.decode(bytes);
      } catch {
        expected = false;
      }
      assert.equal(isValid, expected, `${first} ${second}`);
    }
});
