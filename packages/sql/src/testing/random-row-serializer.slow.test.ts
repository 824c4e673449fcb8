/**
 * Rows serialized by other languages and tools give the same results as our own: keys are compared by value, not by
 * their bytes. Each seed has other keys, values and formats.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Random } from "@samsa/env";
import { testSeed } from "@samsa/env/seeds";
import { createSimulation } from "@samsa/env/simulated";
import { printTextLiteral } from "../common/parser/names.ts";
import { rowToJson } from "../common/values/json-text.ts";
import type { Row, SqlValue } from "../common/values/sql-value.ts";
import { formatSqlValue } from "../common/values/value-text.ts";
import { columnsWithRole } from "../language/sources/source.ts";
import { createRowFormat } from "../storage/formats/create-format.ts";
import { queryFinalRows } from "./final-rows.ts";
import { openTestService, runStatements } from "./open-test-service.ts";
import { RandomRowSerializer } from "./random-row-serializer.ts";
import type { TestService } from "./test-service.ts";

const firstSeed = testSeed;
const seedCount = 25;
const rowCount = 25;

/** Few values of each type, so that keys collide. */
const valuesOfTypes: Readonly<Record<string, readonly SqlValue[]>> = {
  VARCHAR: ["café", "a/b", 'say "hi", so', "München 😀", "x", " y ", "5"],
  INT: [0, 1, -7, 2147483647],
  BIGINT: [0, 42, 9007199254740993n],
  DOUBLE: [1.5, 2, 0.001, -12.25, 1e21],
  "DECIMAL(6, 2)": [150n, 0n, -1205n, 999999n],
  BOOLEAN: [true, false],
  TIMESTAMP: [0, 1647003075000],
  BYTES: [Buffer.from([1, 2, 3]), Buffer.from([255])],
  "STRUCT<X INT, `other Name` VARCHAR>": [
    [1, "é"],
    [1, "e"],
    [2, null],
  ],
  "ARRAY<DOUBLE>": [[1.5, 2], [], [1.5]],
};

interface Drawn {
  readonly keys: readonly string[];
  readonly values: readonly string[];
  readonly keyFormat: string;
  readonly valueFormat: string;
}

function draw(random: Random): Drawn {
  const oneOf = (items: readonly string[]): string => items[random.integer(items.length)] ?? "";
  const keyFormat = oneOf(["JSON", "JSON", "DELIMITED", "KAFKA"]);
  const valueFormat = oneOf(["JSON", "DELIMITED"]);
  const all = Object.keys(valuesOfTypes);
  const plain = all.filter((type) => !/^(?:STRUCT|ARRAY)/.test(type));
  const ofKafka = plain.filter((type) => !/^(?:BOOLEAN|DECIMAL|TIMESTAMP)/.test(type));
  const typesOf = (format: string): readonly string[] =>
    format === "JSON" ? all : format === "KAFKA" ? ofKafka : plain;
  const keyCount = keyFormat === "KAFKA" ? 1 : 1 + random.integer(2);
  return {
    keys: Array.from({ length: keyCount }, () => oneOf(typesOf(keyFormat))),
    values: Array.from({ length: 2 }, () => oneOf(typesOf(valueFormat))),
    keyFormat,
    valueFormat,
  };
}

function statementsOf({ keys, values, keyFormat, valueFormat }: Drawn): string {
  const columnsWith = (role: string): string =>
    [
      ...keys.map((type, index) => `k${index} ${type} ${role}`),
      ...values.map((type, index) => `v${index} ${type}`),
    ].join();
  const formats = `KEY_FORMAT = '${keyFormat}', VALUE_FORMAT = '${valueFormat}'`;
  const key = keys.map((_, index) => `k${index}`).join();
  const joins = `
    CREATE STREAM with_table AS SELECT s.k0, s.v0, t.v1 FROM s LEFT JOIN t ON s.k0 = t.k0;
    CREATE STREAM with_stream AS SELECT s.k0, s.v0, other.v1 FROM s JOIN other WITHIN 1 HOUR ON s.k0 = other.k0;
    CREATE TABLE with_row AS SELECT t.k0, t.v0, u.v1 FROM t JOIN u ON t.k0 = u.k0;`;
  return `
    CREATE STREAM s (${columnsWith("KEY")}) WITH (KAFKA_TOPIC = 's', ${formats});
    CREATE STREAM other (${columnsWith("KEY")}) WITH (KAFKA_TOPIC = 'other', ${formats});
    CREATE TABLE t (${columnsWith("PRIMARY KEY")}) WITH (KAFKA_TOPIC = 't', ${formats});
    CREATE TABLE u (${columnsWith("PRIMARY KEY")}) WITH (KAFKA_TOPIC = 'u', ${formats});
    CREATE STREAM copy AS SELECT * FROM s;
    CREATE TABLE by_key AS SELECT ${key}, COUNT(*) AS n, LATEST_BY_OFFSET(v0) AS last FROM s GROUP BY ${key};
    CREATE TABLE by_value WITH (KEY_FORMAT = 'JSON', VALUE_FORMAT = 'JSON') AS SELECT v0, v1, COUNT(*) AS n FROM s GROUP BY v0, v1;
    CREATE TABLE of_table WITH (KEY_FORMAT = 'JSON', VALUE_FORMAT = 'JSON') AS SELECT v0, COUNT(*) AS n FROM t GROUP BY v0;
    ${keys.length === 1 ? joins : ""}`;
}

/** The key and the value of a record as our own queries write them. */
function written(service: TestService, name: string, row: Row, spellings?: RandomRowSerializer) {
  const source = service.catalogue.sources.get(name);
  assert(source !== undefined);
  const [keys, values] = [columnsWithRole(source, "key"), columnsWithRole(source, "value")];
  const bytesOf = (part: "key" | "value"): Uint8Array | null => {
    const columns = part === "key" ? keys : values;
    const format = part === "key" ? source.keyFormat : source.valueFormat;
    const own = part === "key" ? row.slice(0, keys.length) : row.slice(keys.length);
    const isBare = part === "key" && columns.length === 1;
    const other = spellings?.spell(own, columns, format, isBare);
    const ours = createRowFormat(format, columns, part).encode(own, 0);
    return other ?? (typeof ours === "string" ? Buffer.from(ours) : ours);
  };
  return { key: bytesOf("key"), value: bytesOf("value") };
}

function insertOf(name: string, { keys, values }: Drawn, row: Row, timestamp: number, service: TestService): string {
  const columns = service.catalogue.sources.get(name)?.columns ?? [];
  const literals = [...keys, ...values].map((_, index) => {
    const [value = null, type] = [row[index], columns[index]?.type];
    if (value === null || type === undefined) return "NULL";
    const text = type.kind === "VARCHAR" ? (value as string) : formatSqlValue(value, type);
    return ["VARCHAR", "BYTES", "TIMESTAMP"].includes(type.kind) ? printTextLiteral(text) : text;
  });
  const names = [...columns.map((column) => column.name), "ROWTIME"];
  return `INSERT INTO ${name} (${names.join()}) VALUES (${[...literals, timestamp].join()});`;
}

function resultsOf(service: TestService): Record<string, string[]> {
  const made = [...service.catalogue.queries.values()].map(({ into }) => into);
  return Object.fromEntries(
    made.map((name) => [
      name,
      service
        .records(name)
        .map(({ key, value, timestamp }) =>
          [key, value, timestamp]
            .map((part) => (part instanceof Uint8Array ? Buffer.from(part).toString() : part))
            .join(" "),
        ),
    ]),
  );
}

test("queries give the same results however other producers serialize the input rows", async () => {
  for (let seed = firstSeed; seed < firstSeed + seedCount; seed++) {
    const { random } = createSimulation({ seed }).world("writers");
    const drawn = draw(random);
    const text = statementsOf(drawn);
    const spellings = new RandomRowSerializer(random);
    const [ours, others] = [openTestService(), openTestService()];
    for (const service of [ours, others]) runStatements(service, text);
    const hasLiterals = ![...drawn.keys, ...drawn.values].some((type) => /^(?:STRUCT|ARRAY)/.test(type));
    const context = `seed ${seed}: ${text}`;
    for (let number = 0; number < rowCount; number++) {
      const name = ["S", "S", "OTHER", "T", "U"][random.integer(5)] ?? "S";
      const row = [...drawn.keys, ...drawn.values].map((type, index) => {
        const values = valuesOfTypes[type] ?? [];
        return index >= drawn.keys.length && random.integer(6) === 0
          ? null
          : (values[random.integer(values.length)] ?? null);
      });
      const isDeletion = (name === "T" || name === "U") && random.integer(6) === 0;
      const write = (service: TestService, by?: RandomRowSerializer): void => {
        const record = { ...written(service, name, row, by), timestamp: number };
        service.write(name.toLowerCase(), isDeletion ? { ...record, value: null } : record);
      };
      write(ours);
      if (!isDeletion && hasLiterals && random.integer(4) === 0)
        runStatements(others, insertOf(name, drawn, row, number, others));
      else write(others, spellings);
    }
    // Only the other producers add fields, and omit those that are null, which looks like a rename.
    const problems = others.problems.filter(
      ({ reason }) => !/(?:key also has|no column reads) somethingElse/.test(reason),
    );
    assert.deepEqual(problems, ours.problems, context);
    assert.deepEqual(resultsOf(others), resultsOf(ours), context);
    const key = drawn.keys.map((_, index) => `k${index}`).join();
    for (const query of [
      "SELECT * FROM s;",
      "SELECT * FROM t;",
      `SELECT ${key}, COUNT(*) FROM s GROUP BY ${key};`,
      ...(drawn.keys.length === 1 ? ["SELECT s.k0, s.v0, t.v1 FROM s JOIN t ON s.k0 = t.k0;"] : []),
    ]) {
      const [expected, actual] = await Promise.all([ours, others].map((service) => queryFinalRows(service, query)));
      const types = expected?.columns.map(({ type }) => type) ?? [];
      const shown = (rows: readonly Row[] = []): string[] => rows.map((row) => rowToJson(row, types));
      assert.deepEqual(shown(actual?.rows), shown(expected?.rows), `${query} with ${context}`);
    }
    await Promise.all([ours.close(), others.close()]);
  }
});
