/** The types header and the envelope. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  parseColumnList,
  parseType,
  printType,
  printTypesHeader,
  rowTypeOfSourceColumns,
  TypesHeaderReader,
  withDeclaredTypes,
} from "../index.ts";
import { boundaryValueSets } from "../testing/index.ts";

test("the samsa.types header round-trips every type and field name, and is ignored in another topic", () => {
  const fields = [...boundaryValueSets, { name: 'a "b", <2024>', type: parseType("date as text") }];
  const value = { kind: "struct", fields: fields.map(({ name, type }) => ({ name, type })) } as const;
  const header = Buffer.from(printTypesHeader({ topic: "orders", envelope: "debezium", value }));
  const reader = new TypesHeaderReader();
  assert.deepEqual(reader.read(header, "orders")?.value, value);
  assert.equal(reader.read(Buffer.from(header), "orders"), reader.read(header, "orders"));
  assert.equal(reader.read(header, "totals"), undefined);
  assert.equal(reader.read(Buffer.from('{"topic":"orders","value":"list<"}'), "orders"), undefined);
});

test("column lists are parsed with SQL type names in any case, and an error names what was expected", () => {
  assert.equal(
    printType(parseColumnList("Placed TIMESTAMPTZ, address: STRUCT<city varchar>, n Numeric(5)")),
    "struct<Placed timestamptz(6),address struct<city string>,n decimal(5,0)>",
  );
  assert.throws(() => parseColumnList("placed timestmp"), /Expected a type, such as .*, but found timestmp/);
  assert.throws(() => parseType("list<".repeat(1_000)), /nested more than 100 levels/);
});

test("the samsa.types header adds logical types to a schema's plain fields, and keeps its encodings", () => {
  const schema = parseColumnList("unit_price string, total decimal(9,2) as bytes, note string");
  const declared = parseColumnList('"unit price" decimal(9,2) as text, total decimal(9,2) as number');
  assert.equal(
    printType(withDeclaredTypes(schema, declared)),
    "struct<unit_price decimal(9,2) as text,total decimal(9,2) as bytes,note string>",
  );
});

test("source.columns gives column types by position, unless a column name is a number", () => {
  const source = { columns: "numeric(10,2)|timestamp(3) with time zone[]|point" };
  assert.equal(
    printType(rowTypeOfSourceColumns({ source, after: { a: 1, b: 2, c: 3 } })!),
    "struct<a decimal(10,2) as text,b list<timestamptz(6) as text>,c json as inline>",
  );
  assert.equal(rowTypeOfSourceColumns({ source, after: { a: 1, 2024: 2, c: 3 } }), undefined);
  assert.equal(rowTypeOfSourceColumns({ source, after: { a: 1, _2024: 2, c: 3 } }), undefined);
});

test("a listed time is refused unless its digits name a unit, because seconds would be read as milliseconds", () => {
  for (const digits of [0, 2, 4]) assert.throws(() => parseColumnList(`at timestamptz(${digits})`), /3, 6 or 9/);
});
