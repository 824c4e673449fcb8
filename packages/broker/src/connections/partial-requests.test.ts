/** The memory of requests that have only partly arrived: which connections are closed when it exceeds the bound. */
import assert from "node:assert";
import { test } from "node:test";
import { PartialRequestLimiter } from "./partial-requests.ts";

test("when memory for partly received requests runs out, the oldest requests are dropped to make room", () => {
  const partial = new PartialRequestLimiter({ bytesMax: 100 });
  const refused: string[] = [];
  const owner = (name: string) => ({ refuse: () => void refused.push(name) });
  const [first, second, third] = [owner("first"), owner("second"), owner("third")];
  assert.strictEqual(partial.grow(first, 40), undefined);
  assert.strictEqual(partial.grow(second, 40), undefined);
  assert.strictEqual(partial.grow(first, 60), undefined);
  assert.strictEqual(partial.grow(third, 50), undefined);
  assert.deepStrictEqual(refused, ["first"]);
  assert.strictEqual(partial.grow(second, 50), undefined);
  assert.match(partial.grow(second, 60) ?? "", /incomplete large request/);
  assert.strictEqual(partial.grow(third, 100), undefined);
  partial.forget(third);
  assert.strictEqual(partial.grow(first, 100), undefined);
  assert.deepStrictEqual(refused, ["first"]);
});
