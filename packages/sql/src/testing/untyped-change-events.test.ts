/** Change events without the header `samsa.types`: older ones, and those whose schema loses no type. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { typesHeaderName } from "@samsa/values";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { avroRecordSchema, registerTestSerializer } from "./schema-records.ts";

async function open(context: TestContext) {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(
    service,
    "CREATE STREAM raw (op VARCHAR) WITH (KAFKA_TOPIC = 't', PARTITIONS = 1, VALUE_FORMAT = 'JSON');",
  );
  return service;
}

type Service = ReturnType<typeof openTestService>;

/** The records are written twice: for CREATE to infer the columns, and for the query, which starts at the end. */
async function copy(service: Service, records: readonly Parameters<Service["write"]>[1][]): Promise<void> {
  for (const record of records) service.write("t", record);
  await executeStatements(
    service,
    "CREATE STREAM t WITH (KAFKA_TOPIC = 't'); CREATE STREAM copy WITH (VALUE_FORMAT = 'JSON') AS SELECT v FROM t;",
  );
  for (const record of records) service.write("t", record);
}

function change(v: unknown, { type, columns }: { readonly type?: string; readonly columns?: string } = {}) {
  const header = JSON.stringify({ topic: "t", envelope: "debezium", value: `struct<v ${type}>` });
  const headers = type === undefined ? [] : [{ key: typesHeaderName, value: header }];
  const value = Buffer.from(JSON.stringify({ after: { v }, source: { columns }, op: "c" }));
  return { key: null, value, headers, timestamp: 0 };
}

for (const [type, v, isReported] of [
  ["timestamp(6)", 1704070923456000, true],
  ["time(6)", 3456000, false],
  ["list<timestamp(6)>", [1704070923456000], true],
  ["timestamp(3)", 1704070923456, false],
  ["time(3)", 3456, false],
  ["date", 19724, false],
  ["timestamp(6) as text", "1970-06-01T01:02:03Z", false],
] as const)
  test(`a query ${isReported ? "reports" : "accepts"} a value without a type beside one of ${type}`, async (context) => {
    const [untyped, typed] = [change(v), change(v, { type })];
    for (const records of [
      [untyped, typed],
      [typed, untyped, typed],
    ]) {
      const service = await open(context);
      await copy(service, records);
      assert.equal(service.records("COPY").length, records.length);
      assert.match(service.problems.map(({ reason }) => reason).join(), isReported ? /read as milliseconds/ : /^$/);
    }
  });

for (const [columns, values] of [
  ["time", [3723456789, null]],
  ["time[]", [[3723456789]]],
] as const)
  test(`CREATE does not take ${columns} from source.columns if a record has it as a number`, async (context) => {
    const service = await open(context);
    await copy(
      service,
      values.map((v) => change(v, { columns })),
    );
    assert.match(String(service.records("COPY")[0]?.value), /3723456789/);
  });

test("CREATE uses the schema's types if a column such as 2024 comes first in source.columns", async (context) => {
  const service = await open(context);
  const schema = avroRecordSchema({
    after: avroRecordSchema({ v: "string", _2024: "int" }, "Value"),
    source: avroRecordSchema({ columns: "string" }, "Source"),
    op: "string",
  });
  const write = await registerTestSerializer(service, "t-value", "AVRO", schema);
  const value = write({ after: { v: "007", _2024: 1 }, source: { columns: "integer|text" }, op: "c" });
  await copy(service, [{ key: null, value, timestamp: 0 }]);
  assert.equal(String(service.records("COPY")[0]?.value), '{"V":"007"}');
});

async function problemsOfListedColumn(service: Service, type: string, record: Parameters<Service["write"]>[1]) {
  service.write("t", record);
  await executeStatements(
    service,
    `CREATE STREAM t (v ${type}) WITH (KAFKA_TOPIC = 't');
    CREATE STREAM copy WITH (VALUE_FORMAT = 'JSON') AS SELECT v FROM t;`,
  );
  service.write("t", record);
  assert.equal(service.records("COPY").length, 1);
  return service.problems.map(({ reason }) => reason).join();
}

for (const [column, v, types, isReported] of [
  ["TIMESTAMP", 1704070923456000, { columns: "timestamp" }, true],
  ["TIMESTAMP", 1704070923456, { columns: "timestamp" }, false],
  ["DECIMAL(10, 2)", "1234", { columns: "numeric(10,2)" }, false],
  ["BYTES", "61626364", { columns: "bytea" }, false],
] as const)
  test(`${column} ${isReported ? "reports" : "accepts"} ${v} in a first record with ${JSON.stringify(types)}`, async (context) => {
    const problems = await problemsOfListedColumn(await open(context), column, change(v, types));
    assert.match(problems, isReported ? /a year after 9999/ : /^$/);
  });

for (const [column, v, type, isReported] of [
  ["BYTES", "61626364", "bytes as hex", true],
  ["ARRAY<TIMESTAMP>", [1000], "list<timestamp(6)>", true],
  ["DECIMAL(10, 2)", "1234", "decimal(10,2) as bytes", true],
  ["DECIMAL(10, 2)", "1234", "decimal(10,2) as text", false],
  ["DECIMAL(10, 2)", 1234, "decimal(10,2) as number", false],
  ["DECIMAL(20, 0)", 1234, "timestamp(6)", false],
  ["BYTES", "YWJjZA==", "bytes", false],
  ["VARCHAR", "61626364", "bytes as hex", false],
  ["TIMESTAMP", 1000, "timestamp(3)", false],
  ["TIMESTAMP", "1970-06-01T01:02:03", "timestamp(6) as text", false],
] as const)
  test(`${column} without an ENVELOPE ${isReported ? "reports" : "accepts"} a first header with ${type}`, async (context) => {
    const service = await open(context);
    await executeStatements(
      service,
      `CREATE STREAM t (after STRUCT<v ${column}>) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'JSON');
      CREATE STREAM copy AS SELECT * FROM t;`,
    );
    service.write("t", change(v));
    await executeStatements(service, "CREATE STREAM newer AS SELECT * FROM t;");
    service.write("t", change(v, { type }));
    assert.equal(new Set(service.records("COPY").map(({ value }) => String(value))).size, isReported ? 2 : 1);
    assert.equal(service.problems.length, isReported ? 1 : 0);
    for (const { reason } of service.problems) assert.match(reason, /`AFTER`->`V`.* from a value without a type/);
  });

const digits = change("1234");

const time = (unit: number) => change(1234, { type: `timestamp(${unit})` });

for (const [outcome, records, problems] of [
  ["reports digits beside base64 without a type", [digits, change("BM4=")], /"BM4="\. If that is a decimal in base64/],
  ["accepts digits before a header with text", [digits, change("1", { type: "decimal(9,0) as text" })], /^$/],
  ["does not take words for base64", [digits, change("Infinity"), change("none")], /^(?!.*base64)/],
  ["reports a header with another time unit", [time(3), time(6)], /from milliseconds to microseconds/],
] as const)
  test(`a column of numbers ${outcome}, with and without an ENVELOPE`, async (context) => {
    for (const column of ["BIGINT", "DOUBLE", "DECIMAL(10, 0)", "DECIMAL(38, 18)"])
      for (const [columns, envelope] of [
        [`v ${column}`, ", ENVELOPE = 'DEBEZIUM'"],
        [`after STRUCT<v ${column}>`, ""],
      ]) {
        const service = await open(context);
        await executeStatements(
          service,
          `CREATE STREAM t (${columns}) WITH (KAFKA_TOPIC = 't', VALUE_FORMAT = 'JSON'${envelope});
          CREATE STREAM copy AS SELECT * FROM t;`,
        );
        for (const record of records) service.write("t", record);
        assert.match(
          service
            .records("COPY")
            .map(({ value }) => value)
            .join(),
          /"V":1234/,
        );
        assert.match(service.problems.map(({ reason }) => reason).join(), problems);
      }
  });
