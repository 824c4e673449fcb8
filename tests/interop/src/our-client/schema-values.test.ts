/** What `json(schema)` writes and reads with the schemas of zod. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json } from "@samsa/client";
import { z } from "zod";

const read = (type: { decode(bytes: Buffer): unknown }, text: string | Uint8Array) => type.decode(Buffer.from(text));

test("json(schema) returns an integer as the type of its schema, unless that would change it", () => {
  const type = json(z.object({ id: z.bigint(), sum: z.number() }));
  for (const value of [
    { id: 5n, sum: 2 ** 60 },
    { id: 2n ** 63n - 1n, sum: 5 },
  ])
    assert.deepEqual(read(type, type.encode(value)), value);
  assert.throws(() => read(type, '{"id":1,"sum":9007199254740993}'), /sum: .*expected number/);
});

test("json(schema) leaves out the fields that the schema strips, and keeps the order of the others", () => {
  let lastId = 0;
  const password = "made-up";
  const user = z.object({
    id: z.number().default(() => ++lastId),
    name: z.string(),
    friends: z.array(z.object({ n: z.int() })),
  });
  const value = Object.freeze({ friends: [{ n: 1 }, Object.freeze({ password, n: 2 })], password, name: "ann" });
  const document = new (class {
    toJSON = () => value;
    get name(): string {
      return value.name;
    }
    get friends(): unknown {
      return value.friends;
    }
  })();
  for (const given of [value, document])
    assert.equal(json(user).encode(given as never), '{"friends":[{"n":1},{"n":2}],"name":"ann"}');
  assert.equal(json(z.looseObject({})).encode({ a: { b: 1 } }), '{"a":{"b":1}}');
  const copying = z.preprocess((given) => ({ ...Object(given) }), z.object({ name: z.string() }));
  assert.equal(json(copying).encode({ name: "ann", password } as never), '{"name":"ann"}');
});

test("json(schema) keeps the fields that a transform renames or converts", () => {
  const schema = z
    .object({ who: z.object({ name: z.string() }), unit: z.string().default("EUR"), any: z.any(), euros: z.number() })
    .transform(({ who, unit, any, euros }) => ({ buyer: who.name, currency: unit, rest: any, cents: euros * 100 }));
  const type = json(schema);
  const text = type.encode({ who: { name: "ann", pin: 1 }, unit: "EUR", any: { a: 1 }, euros: 2, pin: 1 } as never);
  assert.equal(text, '{"who":{"name":"ann"},"unit":"EUR","any":{"a":1},"euros":2}');
  assert.deepEqual(read(type, text), { buyer: "ann", currency: "EUR", rest: { a: 1 }, cents: 200 });
});

test('write: "output" stores the defaults, and refuses an output that readers would transform again', () => {
  assert.equal(json(z.object({ n: z.int().default(1) }), { write: "output" }).encode({} as never), '{"n":1}');
  const cents = json(
    z.number().transform((euros) => euros * 100),
    { write: "output" },
  );
  assert.throws(() => cents.encode(2), /would change its own output/);
});
