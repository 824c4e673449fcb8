/** The types of random migrations. Nothing in this folder uses the product's code. */

export type Dialect = "postgres" | "mysql";

export interface ColumnType {
  readonly postgres: string;
  readonly mysql?: string;
  /** Literals. The first two differ as little as possible. */
  readonly values: readonly string[];
  /** Returns one text for the notations of all databases and targets. */
  normalize(value: unknown): string;
}

const decimal = (value: unknown): string =>
  String(value)
    .replace(/(?<=\.\d*)0+$/, "")
    .replace(/\.$/, "");
const clock = (value: unknown): string => decimal(String(value).replace(/Z$/, ""));

function instant(value: unknown): string {
  if (value instanceof Date) return String(value.getTime());
  return String(Date.parse(`${String(value).replace(/(?:Z|\+00)$/, "")}Z`));
}

function bytes(value: unknown): string {
  const text = typeof value === "string" ? value : JSON.parse(JSON.stringify(value));
  return /^(?:\\x)?([\da-f]*)$/.exec(text)?.[1] ?? Buffer.from(text, "base64").toString("hex");
}

const json = (value: unknown): string =>
  JSON.stringify(typeof value === "string" ? JSON.parse(value) : value, ["a", "b"]);

const type = (
  postgres: string,
  mysql: string | undefined,
  normalize: ColumnType["normalize"],
  ...values: string[]
): ColumnType => ({ postgres, ...(mysql && { mysql }), normalize, values: values.map((value) => `'${value}'`) });

export const textType: ColumnType = type("text", "text", String, "a", "a ", "", "Zoë 😀", "007");
export const integerType: ColumnType = type("int", "int", String, "1", "2", "-2147483648");
const times = ["2026-03-01 10:00:00.001", "2026-03-01 10:00:00.002", "1999-12-31 00:00:00"];
const uuid = "123e4567-e89b-12d3-a456-42661417400";

export const columnTypes: readonly ColumnType[] = [
  textType,
  integerType,
  type("varchar(20)", "varchar(20)", String, "x", "X", "null"),
  type("bigint", "bigint", String, "9007199254740993", "9007199254740992", "0"),
  type("numeric(5,2)", "decimal(5,2)", decimal, "1.10", "1.11", "-100"),
  type("numeric(24,4)", "decimal(24,4)", decimal, "12345678901234567.0001", "12345678901234567.0002", "0"),
  type("numeric", undefined, decimal, "1.5", "1.500001", "1000"),
  type("real", "float", (value) => String(Math.fround(Number(value))), "0.1", "0.10001", "3"),
  type("float8", "double", (value) => String(Number(value)), "0.3", "0.30000000000000004", "1e100"),
  type("boolean", "boolean", (value) => String(/^(?:1|true)$/.test(String(value))), "1", "0"),
  type("date", "date", instant, "2026-02-28", "2026-03-01", "1900-01-01"),
  type("time", "time(6)", clock, "10:00:00.000001", "10:00:00.000002", "00:00:00"),
  type("timestamp", "datetime(3)", instant, ...times),
  type("timestamptz", "timestamp(3)", instant, ...times),
  type("uuid", undefined, String, `${uuid}0`, `${uuid}1`),
  type("bytea", "blob", bytes, "ab", "ac", "hello"),
  type("jsonb", "json", json, '{"b": [1.5], "a": null}', '{"b": [1.5]}', "{}"),
  type("int[]", undefined, (value) => String(value).replaceAll(/[^\d,]/g, ""), "{1,2}", "{2,1}", "{}"),
];
