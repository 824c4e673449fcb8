/** The same changes are compatible here as in Confluent's registry. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { findSchemaIncompatibilities, parseSchema, type SchemaType } from "./index.ts";

interface CompatibilityCase {
  readonly format: SchemaType;
  readonly change: string;
  readonly old: string;
  readonly new: string;
  readonly backward: boolean;
  readonly forward: boolean;
}

const verdicts = readFileSync(join(import.meta.dirname, "testdata/verdicts.jsonl"), "utf8")
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as CompatibilityCase);

for (const format of ["AVRO", "JSON", "PROTOBUF"] as const) {
  test(`compatibility results for changes of ${format} schemas match Confluent's registry`, () => {
    const rows = verdicts.filter((row) => row.format === format);
    assert(rows.length > 10);
    const parse = (schema: string) =>
      parseSchema({ schemaType: format, schema, references: [], dependencies: new Map() });
    const isRead = (reader: string, writer: string) =>
      findSchemaIncompatibilities(parse(reader), parse(writer)).length === 0;
    const wrong = rows.filter(
      (row) => isRead(row.new, row.old) !== row.backward || isRead(row.old, row.new) !== row.forward,
    );
    assert.deepEqual(wrong, []);
  });
}
