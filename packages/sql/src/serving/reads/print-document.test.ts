/** How PRINT shows values that have a schema. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { SchemaType } from "@samsa/registry/schemas";
import { decodeWithRegistrySchema } from "../../storage/formats/registry/schema-documents.ts";
import { openTestService } from "../../testing/open-test-service.ts";
import { avroRecordSchema, registerTestSerializer } from "../../testing/schema-records.ts";
import { printDocument } from "./print-document.ts";

async function printed(schemaType: SchemaType, schema: string | object, plain: unknown): Promise<string> {
  const service = openTestService();
  const serialize = await registerTestSerializer(service, "t-value", schemaType, schema);
  return printDocument(decodeWithRegistrySchema(service.registry, serialize(plain), undefined));
}

/** The digits 1230. */
const bytes = Buffer.of(4, 206);

test("PRINT shows Avro decimals as numbers at any depth, and other bytes as base64", async () => {
  const decimal = { type: "bytes", logicalType: "decimal", precision: 4, scale: 2 };
  const schema = avroRecordSchema({
    list: { type: "array", items: ["null", decimal] },
    map: { type: "map", values: decimal },
    union: ["string", decimal],
    raw: "bytes",
  });
  assert.equal(
    await printed("AVRO", schema, { list: [bytes, null], map: { a: bytes }, union: bytes, raw: bytes }),
    '{"list":[12.30,null],"map":{"a":12.30},"union":12.30,"raw":"BM4="}',
  );
  assert.equal(await printed("AVRO", decimal, bytes), "12.30");
  assert.equal(
    await printed("AVRO", avroRecordSchema({ d: decimal, next: ["null", "R"] }), {
      d: bytes,
      next: { d: bytes, next: null },
    }),
    '{"d":12.30,"next":{"d":12.30,"next":null}}',
  );
  const entry = {
    ...avroRecordSchema({ key: decimal, value: decimal }, "MapEntry"),
    namespace: "io.confluent.connect.avro",
  };
  assert.equal(
    await printed("AVRO", { type: "array", items: entry }, [{ key: bytes, value: bytes }]),
    '[{"key":12.30,"value":12.30}]',
  );
});

test("PRINT shows Protobuf decimals as numbers", async () => {
  const schema = `syntax = "proto3"; import "confluent/type/decimal.proto";
    message M { confluent.type.Decimal unit_price = 1; map<int32, confluent.type.Decimal> map = 2;
      oneof either { confluent.type.Decimal one = 3; string other = 4; } }`;
  const decimal = { value: bytes, scale: 2 };
  assert.equal(
    await printed("PROTOBUF", schema, { unit_price: decimal, map: { 1: decimal }, one: decimal }),
    '{"unitPrice":12.30,"map":{"1":12.30},"one":12.30}',
  );
});
