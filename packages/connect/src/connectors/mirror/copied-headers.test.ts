/** The header `samsa.types` stays valid in the copy of a topic. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createHeaderCopier } from "./copied-headers.ts";

test("mirroring renames the topic in the types header and leaves other headers unchanged", () => {
  const copy = createHeaderCopier("orders", "east.orders");
  const copied = (key: string, text: string): string => String(copy({ key, value: Buffer.from(text) }).value);
  const types = (topic: string): string => JSON.stringify({ topic, value: "struct<id int64>" });
  assert.equal(copied("samsa.types", types("orders")), types("east.orders"));
  assert.equal(copied("samsa.types", types("other")), types("other"));
  assert.equal(copied("samsa.types", "{"), "{");
  assert.equal(copied("own", types("orders")), types("orders"));
});
