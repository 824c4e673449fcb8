/** The extremes of each type, through each format into SQL and out again: equal, or reported. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type AnnotatedType, generateSchemaText, schemaToAnnotatedType } from "@samsa/registry/types";
import {
  createConverter,
  createEncoder,
  printJson,
  printTypesHeader,
  type Type,
  typesHeaderName,
  UnconvertibleValue,
  type Value,
} from "@samsa/values";
import { type BoundaryValueSet, boundaryValueSets } from "@samsa/values/testing";
import type { SqlType } from "../common/values/sql-type.ts";
import { columnsWithRole } from "../language/sources/source.ts";
import { valueTypeOfSqlType } from "../storage/formats/typed/sql-types.ts";
import { queryFinalRows } from "./final-rows.ts";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { registerTestSerializer } from "./schema-records.ts";
import type { TestService, TestTopicRecord } from "./test-service.ts";

const structOf = (type: Type): Type => ({ kind: "struct", fields: [{ name: "v", type }] });

type Input = (value: Value) => Omit<TestTopicRecord, "key" | "timestamp">;

/** Undefined if the format has no such type. */
async function inputOf(service: TestService, format: string, type: Type): Promise<Input | undefined> {
  const struct = structOf(type);
  if (format === "JSON") {
    const headers = [{ key: typesHeaderName, value: printTypesHeader({ topic: "in", value: struct }) }];
    return (value) => ({ value: Buffer.from(printJson(createEncoder(struct)([value]))), headers });
  }
  const schemaType = format === "JSON_SR" ? "JSON" : (format as "AVRO" | "PROTOBUF");
  let schema: string;
  try {
    schema = generateSchemaText(schemaType, struct, { dialect: "ksqldb" });
  } catch {
    return undefined;
  }
  const serialize = await registerTestSerializer(service, "in-value", schemaType, schema);
  const written: AnnotatedType = schemaToAnnotatedType({ schemaType, schema, references: [], dependencies: new Map() });
  return (value) => {
    const converted = createConverter(struct, written)([value]);
    if (converted instanceof UnconvertibleValue) throw new Error(converted.message);
    return { value: serialize(createEncoder(written)(converted)) };
  };
}

/** The value that the column must have, unless it is reported. Times are cut to milliseconds. */
function expectedIn(column: SqlType, type: Type, value: Value): unknown {
  const converted = createConverter(type, valueTypeOfSqlType(column))(value);
  return converted instanceof UnconvertibleValue ? converted : comparable(converted);
}

const comparable = (value: unknown): string => printJson(value);

const outputs = ["JSON", "AVRO", "JSON_SR", "PROTOBUF", "PROTOBUF_NOSR", "DELIMITED"];

/** Returns the name of the type once for each value that was reported. */
async function send(format: string, { name, type, values }: BoundaryValueSet): Promise<string[]> {
  const service = openTestService();
  const input = await inputOf(service, format, type);
  const sent = values.flatMap((value) => {
    try {
      return input === undefined ? [] : [{ value, record: { ...input(value), key: null, timestamp: 0 } }];
    } catch {
      // The producer's own format cannot hold the value.
      return [];
    }
  });
  if (sent[0] === undefined) return [];
  service.write("in", sent[0].record);
  await executeStatements(service, "CREATE STREAM s WITH (KAFKA_TOPIC = 'in');");
  const source = service.catalogue.sources.get("S");
  const column = source && columnsWithRole(source, "value")[0]?.type;
  assert(source?.valueFormat.name === format && column !== undefined);
  const streams: string[] = [];
  // The formats for results matter only once.
  for (const output of format === "JSON" ? outputs : [format]) {
    const nullable = output.startsWith("PROTO") ? ", VALUE_PROTOBUF_NULLABLE_REPRESENTATION = 'OPTIONAL'" : "";
    const create = `CREATE STREAM out_${output} WITH (VALUE_FORMAT = '${output}'${nullable}) AS SELECT v, 1 AS one FROM s;`;
    await executeStatements(service, create).then(
      () => streams.push(`out_${output}`),
      (error: Error) =>
        assert.match(error.message, /does not support|cannot represent the \w+ within/, `${name} ${output}`),
    );
  }
  const reported: string[] = [];
  for (const { value, record } of sent) {
    const before = streams.map((stream) => service.records(stream.toUpperCase()).length);
    service.problems.length = 0;
    service.write("in", record);
    const problems = service.problems.splice(0);
    for (const [index, stream] of streams.entries()) {
      const what: string = `${name} ${comparable(value)} from ${format} to ${stream}`;
      if (service.records(stream.toUpperCase()).length === before[index]) {
        assert(problems.length > 0, `${what} is lost without an error`);
        reported.push(name);
        continue;
      }
      const { rows } = await queryFinalRows(service, `SELECT v FROM ${stream};`);
      assert.deepEqual(service.problems, [], what);
      // DELIMITED writes NULL and an empty value in the same way, as in ksqlDB.
      const isEmpty = stream === "out_DELIMITED" && comparable(value) === '""';
      // JSON has the shortest text of a float, which is another double.
      const actual = type.kind === "float32" ? Math.fround(rows.at(-1)?.[0] as number) : rows.at(-1)?.[0];
      assert(!isEmpty || problems.some(({ reason }) => reason.includes("NULL in DELIMITED")), what);
      assert.equal(comparable(actual), isEmpty ? "null" : expectedIn(column, type, value), what);
    }
  }
  await service.close();
  return reported;
}

/** The types with values that SQL or a format cannot hold. All values of the others must arrive. */
const reportedTypes: Readonly<Record<string, readonly string[]>> = {
  // JSON Schema has no NaN, and a list of Protobuf no NULL.
  JSON: ["c_float32", "c_float64", "c_numeric", "c_timestamp3", "c_timestamp6", "c_list"],
  AVRO: ["c_timestamp3", "c_timestamp6"],
  JSON_SR: ["c_timestamp3"],
  PROTOBUF: ["c_numeric", "c_timestamp3", "c_timestamp6"],
};

for (const [format, expected] of Object.entries(reportedTypes))
  test(`extreme values in ${format} arrive equal in the results of a query, or are reported`, async () => {
    const reported: string[] = [];
    for (const each of boundaryValueSets) reported.push(...(await send(format, each)));
    assert.deepEqual([...new Set(reported)], expected);
  });
