/** What pages have instead of Node's `Buffer` returns the same. */
import assert from "node:assert/strict";
import { Buffer as NodeBuffer } from "node:buffer";
import { test } from "node:test";
import * as fc from "fast-check";
import { Buffer as PageBuffer } from "./buffer.ts";

type AnyBuffer = typeof NodeBuffer;
const both = [NodeBuffer, PageBuffer as unknown as AnyBuffer] as const;

/** Both results as plain data. */
function isSame(call: (Type: AnyBuffer) => unknown): void {
  const [expected, found] = both.map((Type) => {
    const result = call(Type);
    return ArrayBuffer.isView(result) ? [...(result as Uint8Array)] : result;
  });
  assert.deepEqual(found, expected);
}

test("the browser Buffer writes and reads strings in each encoding", async () => {
  const property = fc.property(fc.string({ unit: "binary" }), fc.uint8Array(), (text, bytes) => {
    isSame((Type) => Type.from(text));
    isSame((Type) => Type.from(text, "utf16le"));
    isSame((Type) => Type.byteLength(text));
    for (const encoding of ["utf8", "latin1", "hex", "base64"] as const) {
      isSame((Type) => Type.from(bytes).toString(encoding));
      isSame((Type) => Type.from(NodeBuffer.from(bytes).toString(encoding), encoding));
      isSame((Type) => Type.from(bytes).toString(encoding, 1, 4));
    }
    isSame((Type) => {
      const target = Type.alloc(20);
      return [target.write(text, 3), [...target]];
    });
  });
  await fc.assert(property);
  isSame((Type) => Type.from("\ufeffa").toString());
});

test("the browser Buffer writes and reads big-endian and little-endian numbers", async () => {
  const numbers = {
    Int8: fc.integer({ min: -128, max: 127 }),
    UInt8: fc.nat(255),
    Int16: fc.integer({ min: -32768, max: 32767 }),
    UInt16: fc.nat(65535),
    Int32: fc.integer(),
    UInt32: fc.nat(2 ** 32 - 1),
    BigInt64: fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
    Float: fc.float(),
    Double: fc.double(),
  };
  for (const [name, values] of Object.entries(numbers))
    for (const order of name.endsWith("Int8") ? [""] : ["BE", "LE"]) {
      const property = fc.property(values as fc.Arbitrary<unknown>, (value) =>
        isSame((Type) => {
          const bytes = Type.alloc(10) as unknown as Record<string, (...given: unknown[]) => unknown>;
          bytes[`write${name}${order}`]?.(value, 1);
          return [bytes[`read${name}${order}`]?.(1), [...(bytes as unknown as Buffer)]];
        }),
      );
      await fc.assert(property, { numRuns: 20 });
    }
  isSame((Type) => {
    const bytes = Type.alloc(8);
    bytes.writeUIntLE(0x0a0b0c, 2, 3);
    return [bytes.readUIntLE(2, 3), bytes.readUIntBE(1, 5), [...bytes]];
  });
});

test("the browser Buffer copies, concatenates and compares bytes, and a subarray shares memory", async () => {
  const property = fc.property(fc.uint8Array(), fc.uint8Array(), fc.nat(12), (a, b, at) => {
    isSame((Type) => Type.concat([Type.from(a), Type.from(b)]));
    isSame((Type) => Type.concat([a, b], at));
    isSame((Type) => [Type.from(a).compare(b), Type.from(a).equals(Type.from(b)), Type.from(a).equals(Type.from(a))]);
    isSame((Type) => {
      const target = Type.alloc(20, 7);
      return [Type.from(a).copy(target, at, Math.min(1, a.length)), [...target]];
    });
  });
  await fc.assert(property);
  isSame((Type) => {
    const whole = Type.from([1, 2, 3, 4]);
    whole.subarray(1, 3)[0] = 9;
    return [Type.isBuffer(whole.subarray(1)), [...whole], [...Type.from(whole.buffer, whole.byteOffset + 1, 2)]];
  });
});
