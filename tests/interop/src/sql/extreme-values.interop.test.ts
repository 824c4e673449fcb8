/** The extreme values of each type that an import takes, and what SQL computes from them, beside PostgreSQL. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import postgres from "postgres";
import { startNode } from "samsa";
import { PostgresServer } from "../connect/postgres-server.ts";

const farTimes = [
  ...["9999-12-31 23:59:59.999999", "9999-12-31 23:59:59.999", "9999-12-31 23:59:59.999001", "9999-12-31"],
  ...["2300-01-31 00:00:00.000001", "2300-01-31 00:00:00.000002", "2300-01-31", "2026-03-17 08:06:05.123456"],
  ...["0001-01-01 00:00:00.000001", "0001-01-01 00:00:00.000002", "0001-01-01 00:00:00.001001", "0001-01-01"],
];
const valuesByType: Readonly<Record<string, readonly string[]>> = {
  smallint: ["-32768", "32767"],
  integer: ["-2147483648", "2147483647"],
  bigint: ["-9223372036854775808", "9223372036854775807", "9007199254740993"],
  oid: ["0", "4294967295"],
  real: ["3.4028235e38", "1e-45", "-0", "NaN", "-Infinity", "1e6", "0.1"],
  float8: ["1.7976931348623157e308", "5e-324", "-0", "NaN", "Infinity", "1e15", "0.00001"],
  numeric: [`${"9".repeat(80)}.${"9".repeat(40)}`, "-0.000", "1.50"],
  "numeric(38,10)": [`-${"9".repeat(28)}.${"9".repeat(10)}`, "0"],
  "numeric(5,-2)": ["9999900"],
  money: ["-92233720368547758.08", "92233720368547758.07", "1234.5", "0"],
  boolean: ["true", "false"],
  text: ["", " a ", "\u{10ffff}\\\"'\n", "NULL"],
  "varchar(3)": ["ab ", "äöü"],
  "char(3)": ["", "a"],
  '"char"': ["a"],
  name: ["n".repeat(63)],
  bytea: ["", "\\x00ff"],
  uuid: ["00000000-0000-0000-0000-000000000000", "FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF"],
  json: ['{"a" : 1e400, "a": 1.50}', "null", '"\\u00e4"'],
  jsonb: ['{"b": 12345678901234567890.10, "aa": [1e2]}', "null", '""'],
  date: ["4713-01-01 BC", "0001-01-01", "9999-12-31", "5874897-12-31", "infinity", "-infinity"],
  time: ["00:00", "23:59:59.999999"],
  timetz: ["00:00+00", "23:59:59.999999+00"],
  timestamp: [...farTimes, "4713-01-01 00:00:00.000001 BC", "200000-12-31 23:59:59.999999", "infinity", "-infinity"],
  timestamptz: [...farTimes, "4713-01-01 00:00:00.000001 BC", "200000-12-31 23:59:59.999999", "infinity"],
  "timestamp(4)": ["9999-12-31 23:59:59.9999"],
  interval: [
    "0",
    "-1 mon +1 day -00:00:00.000001",
    "8000 years 0.000001 seconds",
    "-8000 years -0.000001 seconds",
    "2000000:00:00.000001",
  ],
  "bit(1)": ["1"],
  "bit(10)": ["1000000001", "0000000011"],
  varbit: ["", "001"],
  inet: ["::ffff:1.2.3.4/100", "10.0.0.1"],
  cidr: ["0.0.0.0/0"],
  macaddr: ["ff:ff:ff:ff:ff:ff"],
  point: ["(1e308,-0.5)"],
  xml: ["<a/>"],
  tsvector: ["'a b':1A"],
  int8range: ["empty", "(,9223372036854775807)"],
  tstzrange: ['["9999-12-31 23:59:59.999999+00",infinity]'],
  "int8[]": ["{}", "{NULL,9223372036854775807}"],
  "text[]": ['{"",NULL,"NULL","a,b"}'],
  "timestamp[]": ['{"9999-12-31 23:59:59.999999",NULL}'],
  "money[]": ["{1234.5}"],
};

const [node, server] = await Promise.all([startNode({ pg: true, connect: true }), PostgresServer.start()]);
const options = { max: 1, onnotice() {} };
const original = postgres(server.url("postgres"), { ...options, connection: { TimeZone: "UTC", lc_monetary: "C" } });
const samsa = postgres(`${node.pgAddress}?user=samsa`, options);
after(async () => {
  await Promise.all([original.end(), samsa.end()]);
  await Promise.all([node.stop(), server.close()]);
});

const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const types = Object.entries(valuesByType);
const rowsMax = Math.max(...types.map(([, values]) => values.length));
const rows = Array.from(
  { length: rowsMax },
  (_, id) => `(${id}, ${types.map(([, all]) => (id < all.length ? quoted(all[id] ?? "") : "NULL"))})`,
);
const times = `times (at timestamp PRIMARY KEY, zoned timestamptz NOT NULL)`;
const insertTimes = `VALUES ${farTimes.map((time) => `('${time}', '${time}Z')`)}`;
await original.unsafe(`CREATE TABLE extremes (id int PRIMARY KEY, ${types.map(([type], at) => `c${at} ${type}`)});
  INSERT INTO extremes VALUES ${rows}; CREATE TABLE ${times}; INSERT INTO times ${insertTimes}; CREATE INDEX ON times (zoned)`);
await samsa.unsafe(
  `CREATE SOURCE CONNECTOR shop WITH ("connector.class" = 'postgresql', url = '${server.url("postgres")}')`,
);
await samsa.unsafe("IMPORT FOREIGN SCHEMA ALL FROM SERVER shop OPTIONS (keep_schemas 'true')");
await samsa.unsafe("SET samsa.fresh = on");

const textsOf = (sql: postgres.Sql, query: string): Promise<string[]> =>
  sql
    .unsafe(query)
    .raw()
    .then(
      (all) => all.map((row) => row.map(String).join("|")),
      (error) => [String(error)],
    );

async function assertSame(queries: readonly string[], inSamsa = (query: string): string => query): Promise<void> {
  const differences: string[] = [];
  for (const query of queries) {
    const [expected, actual] = await Promise.all([textsOf(original, query), textsOf(samsa, inSamsa(query))]);
    assert.doesNotMatch(String(expected), /^PostgresError/, query);
    const at = expected.findIndex((row, index) => row !== actual[index]);
    if (at >= 0 || expected.length !== actual.length)
      differences.push(`${query}: ${actual.at(at)} instead of ${expected.at(at)}`);
  }
  assert.deepEqual(differences, []);
}

/** As the manual says, results have the connector's form of these types, and `oid` and `inet` have their own casts. */
const isConverted = (type: string): boolean => /^(?:money|timetz|bit\(|point)/.test(type);

test("the extreme values of each type have PostgreSQL's texts, also in casts to text and JSON", () =>
  assertSame([
    ...types.flatMap(([type], at) =>
      [
        ...(isConverted(type) ? [] : [`c${at}`]),
        ...(type === "inet" ? [] : [`c${at}::text`]),
        ...(type === "oid" ? [] : [`to_json(c${at})`]),
        `concat(c${at}, '!')`,
      ].map((item) => `SELECT ${item} /* ${type} */ FROM extremes ORDER BY id`),
    ),
    ...[
      "price::numeric::text",
      "'for ' || price",
      "(sum(price) OVER ())::text",
      "(price + price)::text",
      "(price * 2)::text",
      "coalesce(price, '0')::text",
      "(CASE WHEN id = 2 THEN price END)::text",
    ].map(
      (item) =>
        `SELECT ${item} FROM (SELECT id, c${types.findIndex(([type]) => type === "money")} AS price FROM extremes WHERE id > 1) q ORDER BY id`,
    ),
  ]));

const end = "'9999-12-31 23:59:59.999999'";
const ofEachTime = [
  ...["at + interval '1 us'", "at + interval '1 mon'", "zoned + interval '1 day 1 ms'", "at - timestamp '2000-01-01'"],
  ...[
    "timestamp '2000-01-01' - at",
    "age(at, '2000-01-01')",
    "at::date",
    "at::time",
    "at::timestamp(5)",
    "zoned::timestamp",
  ],
  ...["date_trunc('microseconds', at)", "date_trunc('week', at + interval '7 days')", "date_trunc('second', zoned)"],
  ...[
    "extract(epoch FROM at)",
    "extract(microseconds FROM at)",
    "extract(epoch FROM at - '2000-01-01')",
    "extract(dow FROM at)",
  ],
  ...[
    "to_char(at, 'YYYY-MM-DD HH24:MI:SS.US')",
    "to_char(at, 'YYYY')",
    "at::text::timestamp",
    "zoned AT TIME ZONE 'UTC-2'",
  ],
  ...[
    "date_bin('1 hour', at, '0001-01-01')",
    "justify_hours(at - '2000-01-01')",
    "least(at, '2300-01-31 00:00:00.000001')",
  ],
  ...["at::date + at::time", "at - at::date", "at > now()", "rank() OVER (ORDER BY zoned DESC)", "ARRAY[at]"],
].map((item) => `SELECT ${item} FROM times ORDER BY at`);
const overTimes = [
  ...["=", "<>", "<", "<=", ">", ">="].flatMap((operator) =>
    [end, "'0001-01-01 00:00:00.000002'", "'2300-01-31'"].flatMap((time) =>
      ["at", "zoned"].map(
        (column) => `SELECT at FROM times WHERE ${column} ${operator} ${time} ORDER BY ${column} DESC`,
      ),
    ),
  ),
  `SELECT at FROM times WHERE at IN (${end}, '2300-01-31 00:00:00.000002') ORDER BY 1`,
  "SELECT count(DISTINCT at), min(at), max(zoned), min(at - '2000-01-01'), array_agg(at ORDER BY at DESC) FROM times",
  "SELECT count(*) FROM times a JOIN times b ON a.at < b.at AND b.at <= a.at + interval '1 ms'",
  "SELECT * FROM generate_series(timestamp '2300-01-01', '2300-01-01 00:00:00.000002', '1 us')",
  "SELECT make_timestamp(9999, 12, 31, 23, 59, 59.999999), timestamp '2026-01-01 00:00:00.000001' + interval '1000 years'",
];

test("far times keep their microseconds in comparisons, indexes and functions", () =>
  assertSame([...ofEachTime, ...overTimes]));

test("a view and a table of Samsa's own follow the changes of far times", async () => {
  const views = {
    latest: "SELECT max(at), min(at), count(DISTINCT zoned) FROM times",
    near: "SELECT a.at, b.at AS next FROM times a JOIN times b ON a.at < b.at AND b.at <= a.at + interval '1 ms'",
    future: "SELECT zoned, count(*) FROM times WHERE zoned > now() GROUP BY zoned",
  };
  for (const [name, query] of Object.entries(views)) await samsa.unsafe(`CREATE MATERIALIZED VIEW ${name} AS ${query}`);
  await samsa.unsafe(`CREATE TABLE own_${times}; INSERT INTO own_times ${insertTimes}`).simple();
  for (const change of [
    "SELECT 1 FROM times",
    `DELETE FROM times WHERE at IN (${end}, '0001-01-01')`,
    "UPDATE times SET zoned = zoned + interval '1 us'",
  ]) {
    await Promise.all([original.unsafe(change), samsa.unsafe(change.replace("times", "own_times"))]);
    for (const [name, query] of Object.entries(views))
      await assertSame([`SELECT * FROM (${query}) q ORDER BY 1, 2`], () => `SELECT * FROM ${name} ORDER BY 1, 2`);
    await assertSame(["SELECT * FROM times ORDER BY at"], (query) => query.replace("times", "own_times"));
  }
});
