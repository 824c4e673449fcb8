/** A value of the JSON type arrives as it was written, or is refused. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json } from "./json.ts";

test("json() refuses a collection or a Promise that would be written as an empty object", () => {
  for (const a of [new Set([1]), new Map([["b", 1]]), [1].values(), new ArrayBuffer(1), Promise.resolve(1)])
    assert.throws(() => json().encode({ a }), /a is an object of the class \w+, which cannot be represented in JSON/);
  assert.equal(json().encode([{}, new Map(), new (class {})(), "{}"]), '[{},{},{},"{}"]');
  assert.equal(json().encode([new Headers(), new FormData()]), "[{},{}]");
});

test("json() reads a name with an escape correctly after an object whose name has a backslash there", () => {
  const objects = ["C:\\\\", "C:\\a", "C:\na"].map((name) => ({ id: ['":', null], [name]: { 1: [name] } }));
  assert.deepEqual(
    objects.map((each) => json().decode(Buffer.from(JSON.stringify(each)))),
    objects,
  );
});

test("json(schema) reads the dates that it has written, and leaves strings that the schema accepts", () => {
  const at = new Date(1_700_000_000_000);
  const order = { at, text: at.toISOString(), list: [at, null], union: { sent: at } };
  const validate = (given: unknown) => {
    const value = given as typeof order;
    // Only the first issue is reported, and that of the union at its object.
    const dates = [
      [value.at, ["at"]],
      [value.list[0], [{ key: "list" }, 0]],
      [value.union.sent, ["union"]],
    ] as const;
    const path = dates.find(([date]) => typeof date === "string")?.[1];
    return path === undefined ? { value } : { issues: [{ message: "expected a date", path }] };
  };
  const type = json({ "~standard": { validate } });
  assert.deepEqual(type.decode(Buffer.from(type.encode(order))), order);
  assert.throws(() => type.decode(Buffer.from(JSON.stringify({ ...order, at: "today" }))), /at: expected a date/);
});

const read = (type: { decode(bytes: Buffer): unknown }, text: string | Uint8Array) => type.decode(Buffer.from(text));

test("json() reads integers beyond 2^53 as bigints at any position, and writes them back unchanged", () => {
  for (const id of [2n ** 53n, 2n ** 53n + 1n, -1234567890123456789n, 1234567890123456800n, 10n ** 400n])
    for (let length = 0; length < 40; length++) {
      const name = "9".repeat(length);
      const text = `{"a${name}":[${id},"${id}",1e+300,0.30000000000000004,9007199254740991],"__proto__":${id}}`;
      const value = Object(read(json(), text));
      assert.deepEqual(Object.values(value), [[id, String(id), 1e300, 0.1 + 0.2, 2 ** 53 - 1], id]);
      assert.equal(json().encode(value), text);
      assert.equal(read(json(), `${" ".repeat(length)}${id}`), id);
    }
});

test("json() writes ordinary values with the bytes of JSON.stringify, on which keys depend", () => {
  const values = [
    -0,
    2 ** 60,
    1e21,
    new Date(0),
    { b: undefined, a: [undefined] },
    Buffer.of(1),
    "\ud83d",
    new URL("a:b"),
  ];
  for (const value of values) assert.equal(json().encode(value), JSON.stringify(value));
  const withBigint = [...values, Number.MAX_VALUE, String(Number.MAX_VALUE)];
  assert.equal(json().encode([5n, ...withBigint]), JSON.stringify([5, ...withBigint]));
});

test("json() refuses what would become null or lose its content", () => {
  const circular: Record<string, unknown> = {};
  circular.self = circular;
  const refused = [
    [Number.NaN, /a is NaN, which JSON would write as null/],
    [[-1 / 0], /0 is -Infinity/],
    [{ toJSON: () => Number.NaN }, /a is NaN/],
    [new Date("soon"), /a is Invalid Date/],
    [Object.assign(new Error("late"), { code: 1 }), /class Error/],
    [/b/, /class RegExp/],
    [circular, /self is circular/],
  ] as const;
  for (const [a, message] of refused) assert.throws(() => json().encode({ a }), message);
  assert.throws(() => read(json(), Buffer.of(0x22, 0xe9, 0x22)), /not valid UTF-8/);
});
