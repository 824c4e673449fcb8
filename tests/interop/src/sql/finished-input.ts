/** Streams and tables with finite input: the same rows for ksqlDB's statements and for PostgreSQL. */
import type { Random } from "../../../crash/src/random.ts";

export type ColumnType = "INT" | "BIGINT" | "DECIMAL(12, 3)" | "DOUBLE" | "VARCHAR" | "BOOLEAN" | "DATE" | ArrayType;
export type ArrayType = "ARRAY<VARCHAR>" | "ARRAY<INT>";

export interface InputColumn {
  readonly name: string;
  readonly type: ColumnType;
}

export interface InputSource {
  readonly name: string;
  readonly isTable: boolean;
  /** The first column is the key. */
  readonly columns: readonly InputColumn[];
}

const numbers: readonly InputColumn[] = [
  { name: "i", type: "INT" },
  { name: "l", type: "BIGINT" },
  { name: "d", type: "DECIMAL(12, 3)" },
  { name: "f", type: "DOUBLE" },
];
const others: readonly InputColumn[] = [
  { name: "t", type: "VARCHAR" },
  { name: "day", type: "DATE" },
  { name: "b", type: "BOOLEAN" },
  { name: "person", type: "VARCHAR" },
  { name: "place", type: "VARCHAR" },
];

export const facts: InputSource = {
  name: "facts",
  isTable: false,
  columns: [
    { name: "id", type: "BIGINT" },
    ...numbers,
    ...others,
    { name: "tags", type: "ARRAY<VARCHAR>" },
    { name: "nums", type: "ARRAY<INT>" },
  ],
};
export const peopleTable: InputSource = {
  name: "people",
  isTable: true,
  columns: [{ name: "id", type: "VARCHAR" }, ...numbers, ...others],
};
export const placesTable: InputSource = { ...peopleTable, name: "places" };
const sources: readonly InputSource[] = [facts, peopleTable, placesTable];

const postgresTypes: Readonly<Record<ColumnType, string>> = {
  INT: "int",
  BIGINT: "bigint",
  "DECIMAL(12, 3)": "numeric(12, 3)",
  DOUBLE: "float8",
  VARCHAR: "text",
  BOOLEAN: "boolean",
  DATE: "date",
  "ARRAY<VARCHAR>": "text[]",
  "ARRAY<INT>": "int[]",
};

const names = ["Ada", "Ben", "Cleo", "Dörte", "eve", "F g"];
/** All are multiples of 0.25, so that their sum does not depend on the order. */
const doubles = ["0e0", "0.25e0", "-1.5e0", "2.75e0", "1e3", "-1024.5e0"];
const values: Readonly<Record<ColumnType, readonly string[]>> = {
  INT: ["0", "1", "-1", "2", "3", "7", "7", "-12", "100", "2147483647", "-2147483648"],
  BIGINT: ["0", "1", "5", "-3", "9007199254740993", "-9007199254740995", "9223372036854775807", "12345678901"],
  "DECIMAL(12, 3)": ["0.000", "1.100", "-1.100", "0.005", "2.500", "-2.500", "999999999.999", "10.010", "3.333"],
  DOUBLE: doubles,
  VARCHAR: [
    "''",
    "'a'",
    "'A'",
    "'abc'",
    "'a b c'",
    "'100%'",
    "'it''s'",
    "'Ärger'",
    "'  x '",
    "'x_y'",
    "'日本語'",
    "'12'",
  ],
  BOOLEAN: ["TRUE", "FALSE"],
  DATE: ["'2024-02-29'", "'1970-01-01'", "'1969-12-31'", "'2000-12-31'", "'2024-03-01'"],
  "ARRAY<VARCHAR>": ["ARRAY['a']", "ARRAY['a', 'b', 'a']", "ARRAY['', 'x y', NULL]", "ARRAY['Ä', '\"', '\\']"],
  "ARRAY<INT>": ["ARRAY[1]", "ARRAY[3, 1, 2]", "ARRAY[7, NULL, 7]", "ARRAY[-5, 2147483647]"],
};

const factCount = 120;
const changeCount = 30;

/** Deletes a row of a table. ksqlDB has no statement for this, so a record with the value null is produced. */
export interface Deletion {
  readonly topic: string;
  /** As JSON. */
  readonly key: string;
}

export interface FinishedInput {
  /** Statements that create the sources. */
  readonly creations: readonly string[];
  /** Everything that is written to the sources, in order. */
  readonly changes: readonly (string | Deletion)[];
  /** Statements that create the same tables in PostgreSQL, with the final rows. */
  readonly postgres: readonly string[];
}

export function finishedInput(random: Random): FinishedInput {
  const rowOf = ({ columns }: InputSource): string[] =>
    columns.slice(1).map(({ name, type }) => {
      if (random.chance(0.15)) return "NULL";
      if (name === "person" || name === "place") return `'${random.pick(names)}'`;
      return random.pick(values[type]);
    });
  const changes: (string | Deletion)[] = [];
  const postgres = sources.map(({ name, columns }) => {
    return `CREATE TABLE ${name} (${columns.map((column) => `${column.name} ${postgresTypes[column.type]}`).join(", ")});`;
  });
  const insert = ({ name }: InputSource, row: readonly string[]) => `INSERT INTO ${name} VALUES (${row.join(", ")});`;
  for (const table of sources.filter(({ isTable }) => isTable)) {
    const last = new Map<string, string[]>();
    for (let change = 0; change < changeCount; change++) {
      const name = random.pick(names);
      const key = `'${name}'`;
      if (random.chance(0.15)) {
        last.delete(key);
        changes.push({ topic: table.name, key: JSON.stringify(name) });
        continue;
      }
      const row = [key, ...rowOf(table)];
      last.set(key, row);
      changes.push(insert(table, row));
    }
    for (const row of last.values()) postgres.push(insert(table, row));
  }
  for (let id = 1; id <= factCount; id++) {
    const row = [String(id), ...rowOf(facts)];
    changes.push(insert(facts, row));
    postgres.push(insert(facts, row));
  }
  return { creations: sources.map(creation), changes, postgres };
}

function creation({ name, isTable, columns }: InputSource): string {
  const [key, ...rest] = columns.map((column) => `${column.name} ${column.type}`);
  const kind = isTable ? "TABLE" : "STREAM";
  const role = isTable ? "PRIMARY KEY" : "KEY";
  return `CREATE ${kind} ${name} (${key} ${role}, ${rest.join(", ")}) WITH (KAFKA_TOPIC='${name}', FORMAT='JSON');`;
}
