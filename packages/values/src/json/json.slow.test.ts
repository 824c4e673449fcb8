/** The scanner, and parsing and printing without losses. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { JsonScanner, parseExactJson, parseJson, parseLosslessJson, printDiagnosticJson, printJson } from "../index.ts";

const outcome = (parse: () => unknown): unknown => {
  try {
    return { json: JSON.stringify(parse()) };
  } catch (error) {
    return (error as Error).name;
  }
};

test("JsonScanner accepts and rejects the same texts as JSON.parse", async () => {
  const insert = fc.constantFrom("", ...'"\\,:{}[]0-.e+ un\n\u0001é');
  const damaged = fc
    .tuple(fc.json({ stringUnit: "binary" }), fc.nat(60), fc.nat(1), insert)
    .map(([text, at, cut, added]) => (text.slice(0, at) + added + text.slice(at + cut)).toWellFormed());
  await fc.assert(
    fc.property(damaged, (text) => {
      const expected = outcome(() => JSON.parse(text));
      const reparsed = () => JSON.parse(printJson(parseExactJson(Buffer.from(text))));
      assert.deepEqual(outcome(reparsed), expected);
      const scanner = new JsonScanner().reset(Buffer.from(`${text}1"]}`), 0, Buffer.byteLength(text));
      const skipped = outcome(() => [scanner.skipValue(), scanner.finish()]);
      assert.equal(skipped === "SyntaxError", expected === "SyntaxError");
    }),
    { numRuns: 5_000 },
  );
});

test("parseExactJson keeps the text of every number", async () => {
  const number = fc.stringMatching(/^-?(0|[1-9]\d{0,22})(\.[0-9]{1,9}|\.0{1,9}[0-9])?([eE][+-]?\d{1,3})?$/);
  await fc.assert(
    fc.property(number, (text) => assert.equal(printJson(parseExactJson(`[${text}]`)), `[${text}]`)),
    { numRuns: 5_000 },
  );
});

test("the scanner tells apart strings with one hash, and integers around 2^53", () => {
  const texts = { Aa: "BB", BB: "Aa", "": "" };
  assert.deepEqual(parseJson(Buffer.from(JSON.stringify(texts))), texts);
  for (let size = 2n ** 53n - 60n; size < 2n ** 53n + 20n; size++)
    for (const integer of [size, -size]) {
      const [bytes, isSafe] = [Buffer.from(String(integer)), size < 2n ** 53n];
      assert.equal(parseJson(bytes), isSafe ? Number(integer) : integer);
      assert.equal(typeof parseExactJson(bytes), isSafe ? "number" : "object");
    }
});

test("parseJson returns bigints beyond 2^53, and __proto__ as a field", () => {
  const text = '{"__proto__":-9007199254740993,"a":[9007199254740991,1.5,"\ud800"]}';
  assert.deepEqual(Object.entries(parseJson(text) as object), [
    ["__proto__", -9_007_199_254_740_993n],
    ["a", [9_007_199_254_740_991, 1.5, "\ud800"]],
  ]);
});

test("the JSON parser reports invalid UTF-8 and too deep nesting as syntax errors", () => {
  assert.throws(() => parseJson(Buffer.from([0x22, 0xff, 0x22])), /expected UTF-8/);
  assert.throws(() => parseJson(Buffer.from("[".repeat(100_000))), /nested more than 1000 levels/);
});

test("printJson prints NaN, -0, bigints, Maps and bytes, which JSON.stringify loses or rejects", () => {
  const value = { a: [Number.NaN, -0, 2n ** 64n], b: new Map([[1, Buffer.from("hi")]]), c: new Date(0), d: undefined };
  assert.equal(
    printJson(value),
    '{"a":["NaN",-0.0,18446744073709551616],"b":{"1":"aGk="},"c":"1970-01-01T00:00:00.000Z"}',
  );
});

test("printJson prints a Set and other collections as lists, and an ArrayBuffer as base64", () => {
  assert.equal(printJson([new Set([1n]), new URLSearchParams("a=b"), new ArrayBuffer(1)]), '[[1],[["a","b"]],"AA=="]');
});

test("printJson throws for an object whose content it cannot print, and printDiagnosticJson prints its text", () => {
  for (const a of [new Error("b"), Promise.resolve(1), [1].values(), new Blob(["b"])])
    assert.throws(() => printJson({ a }), /An object of the class \w+ cannot be represented in JSON/);
  assert.equal(printDiagnosticJson({ id: 1, a: [new Error("b")] }), '{"id":1,"a":["Error: b"]}');
});

test("parseLosslessJson returns a RawJsonNumber only where a double would be printed as another number", () => {
  const kept = ["1234567890.123456789012", "12345678.123456789", "1e400", "1e-400"];
  for (const text of kept) assert.equal(JSON.stringify(parseLosslessJson(`[${text}]`)), `[${text}]`);
  const plain = parseLosslessJson("[12.30,1e3,0.30000000000000004,9007199254740993]");
  assert.deepEqual(plain, [12.3, 1000, 0.1 + 0.2, 9007199254740993n]);
});

test("parseLosslessJson returns the same result for a string and for its UTF-8 bytes", async () => {
  const numbers = ["9007199254740993", "-1234567890.123456789012e2", "01234567890123456", "1234567890123456", "1e400"];
  const pieces = fc.constantFrom(...numbers, ...numbers, ...'[[]]{}""\\:,, ', '"__proto__":', '"\\u00001"', '"a":');
  const result = (json: string | Buffer) => outcome(() => printJson([parseLosslessJson(json)]));
  const texts = fc.array(pieces, { maxLength: 6 }).map((parts) => parts.join(""));
  await fc.assert(
    fc.property(texts, fc.constantFrom("?", "[?]", '["?"]', "{?}", '{"a":?}', "{ ? :1}"), (inner, outer) => {
      const text = outer.replace("?", inner);
      assert.deepEqual(result(text), result(Buffer.from(text)));
    }),
    { numRuns: 10_000 },
  );
});

test("a name with an escape is parsed correctly after an object whose name has a backslash there", () => {
  const objects = ["C:\\\\", "C:\\a", "C:\na"].map((name) => ({ id: 1, [name]: 0.5 }));
  for (const parse of [parseJson, parseExactJson, parseLosslessJson])
    assert.deepEqual(
      objects.map((each) => parse(JSON.stringify(each))),
      objects,
    );
});

test("a name with an escape does not limit the nesting", () => {
  const text = `${"[".repeat(1_100)}{"\\n":1}${"]".repeat(1_100)}`;
  for (const parse of [parseJson, parseExactJson, parseLosslessJson]) assert.ok(Array.isArray(parse(text)));
});

test("printJson prints a String, Number or Boolean object as its value", () => {
  assert.equal(printJson(["ab", 1, true, 2n].map((each) => Object(each))), '["ab",1,true,2]');
});
