/** Keys and values that the console decodes by their schemas. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { FakeRegistry } from "@samsa/registry/testing";
import { schemaReaders } from "./schema-reader.ts";

test("a value of a JSON Schema keeps all digits of its numbers when it is read and written again", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  registry.add("pay-value", '{"type":"object"}', { schemaType: "JSON" });
  const schemas = schemaReaders({ url: `http://127.0.0.1:${port}` }, false).schemas ?? assert.fail();
  const json = '{"id":9007199254740993,"amount":1.234567890123456789012,"price":12.30}';
  const bytes = await schemas.write("pay-value", json);
  await schemas.prepare(bytes);
  assert.equal(schemas.read(bytes)?.text, json);
});

test("preparing a value rejects if the registry refuses the login, but not for a schema that the user may not read", async (context) => {
  const registry = new FakeRegistry();
  const port = await registry.listen(createRealWorld({ logger: silentLogger }));
  context.after(() => registry.close());
  const schemas = schemaReaders({ url: `http://127.0.0.1:${port}` }, false).schemas ?? assert.fail();
  const bytes = Buffer.of(0, 0, 0, 0, 1, 2);
  registry.intercept = () => [401, { error_code: 401, message: "Unauthorized" }];
  await assert.rejects(async () => schemas.prepare(bytes), /Unauthorized/);
  // A small 64-bit integer needs no registry.
  assert.equal(schemas.prepare(Buffer.of(0, 0, 0, 0, 0, 0, 0, 42)), undefined);
  registry.intercept = () => [403, { error_code: 40301, message: "Forbidden" }];
  await schemas.prepare(bytes);
  assert.equal(schemas.read(bytes), undefined);
});
