/** Short and long copies write the same bytes to the same position, and change nothing else. */
import assert from "node:assert";
import { test } from "node:test";
import * as fc from "fast-check";
import { copyBytes } from "./copy-bytes.ts";

test("copyBytes gives the same result as Buffer.copy for any length", async () => {
  await fc.assert(
    // By default fast-check generates at most ten bytes.
    fc.property(
      fc.uint8Array({ minLength: 40, maxLength: 600, size: "max" }),
      fc.nat(40),
      fc.nat(40),
      (content, start, at) => {
        const source = Buffer.from(content);
        const end = Math.max(start, source.length - 3);
        const target = Buffer.alloc(at + end - start + 5, 0xdb);
        const expected = Buffer.from(target);
        source.copy(expected, at, start, end);
        copyBytes(source, start, end, target, at);
        assert.deepStrictEqual(target, expected);
      },
    ),
  );
});
