/** Random rows and queries over a table with PostgreSQL's types. None of the queries fails for any row. */
import type { Random } from "../../../crash/src/random.ts";

interface TypedColumn {
  readonly type: string;
  /** Separated by `|`. Values that are equal are also identical, or a group could show either. */
  readonly values: string;
  /** Each has the column's type. `#` is a value of it, and `~` a literal. */
  readonly closed?: string;
  readonly others: string;
  readonly aggregates?: string;
}

const sums = "sum(#)|avg(#)|min(#)|max(#)";
const extremes = "min(#)|max(#)";
const times = `#::date|#::time|#::text|#::timestamp(2)|#::timestamptz(5)|# - "sentAt"|age(#, "sentAt")|extract(epoch FROM #)|\
extract(microsecond FROM #)|date_part('second', #)|to_char(#, 'SS MS US')|# AT TIME ZONE 'Europe/Oslo'|# < day|# >= seen`;
const shifts =
  "# + effort|# - interval '1 month 0.000999 s'|date_trunc('millisecond', #)|date_bin('7 min', #, '1960-01-01')";

const columns: Readonly<Record<string, TypedColumn>> = {
  '"sentAt"': {
    type: "timestamptz",
    values:
      "2026-01-31 12:00:00.000001+00|2026-01-31 13:00:00.000002+01|1969-12-31 23:59:59.999995+00|2040-02-29 00:00:00.5+00",
    closed: shifts,
    others: times,
    aggregates: extremes,
  },
  seen: {
    type: "timestamp(3)",
    values: "2026-01-31 12:00|2026-03-29 02:30:00.125|1999-12-31 23:59:59.995",
    closed: shifts,
    others: times,
    aggregates: extremes,
  },
  day: {
    type: "date",
    values: "2026-01-31|1969-07-20|2040-02-29",
    closed: "# + 31",
    others: "# + clock|# - effort|#::text",
    aggregates: extremes,
  },
  clock: {
    type: "time",
    values: "00:00|12:34:56.789012|23:59:58.999999",
    closed: "# + effort",
    others: "# - clock|#::text|#::interval",
    aggregates: extremes,
  },
  effort: {
    type: "interval",
    values: "9 minutes|2 hours|10 days|1 year 2 mons -3 days 00:00:00.000007|-00:00:01.500001",
    closed: "-#|# * 3|# + effort",
    others: "#::text|# / 4|# * 1.5|extract(epoch FROM #)|# = '240 hours'|#::interval(1)",
    aggregates: "sum(#)|min(#)|max(#)",
  },
  priority: {
    type: '"Level"',
    values: "low|medium|high|it''s, urgent",
    others: `#::text|# = ANY(levels)|# > 'low'::"Level"|# || '!'`,
    aggregates: extremes,
  },
  levels: {
    type: '"Level"[]',
    values: "{}|{high,low}|{medium,NULL}|{low}",
    others: "#[1]|# @> '{low}'|#::text|array_append(#, priority)",
  },
  ref: {
    type: "uuid",
    values:
      "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11|00000000000000000000000000000001|ffffffff-0000-0000-0000-000000000000",
    others: "#::text|ARRAY[#]",
  },
  amount: {
    type: "numeric",
    values: "0.14285714285714285714|-3|0|123456789012.5|0.000000000000000000001",
    closed: "-#|abs(#)",
    others: "# + price|# * amount|# / 7|round(#, 3)|#::numeric(20,1)|#::float8|#::text|#::bigint|price / nullif(#, 0)",
    aggregates: sums,
  },
  price: {
    type: "numeric(10,2)",
    values: "19.90|0.01|-5.00|99999999.99",
    closed: "# * 2|-#",
    others: "# / 3|# / 0.07|#::text|#::numeric|#::real|# + small",
    aggregates: sums,
  },
  small: {
    type: "smallint",
    values: "0|7|-120|3000",
    closed: "-#|# + small|abs(#)",
    others: "# + 1|# / 2::int2|# / 7.0|# * ratio",
    aggregates: sums,
  },
  ratio: {
    type: "real",
    values: "0.1|-1.5|1234567|3.4e-5",
    closed: "-#|# * ratio|# + ratio",
    others: "#::float8|#::text|# * 2|# = 0.1|#::numeric|coalesce(#, 0)",
    aggregates: extremes,
  },
  '"Name"': {
    type: "varchar(5)",
    values: "ann|Zoe|Äbc|ab |",
    others: "upper(#)|#::varchar(2)|#::char(4)|# = code|# = 'annabel'|length(#)",
    aggregates: extremes,
  },
  code: {
    type: "char(3)",
    values: "ab|abc|a|Zoe",
    others: "# || '.'|length(#)|# LIKE 'ab'|# = 'ab     '|#::text|concat(#, '.')|# = lower(code)",
    aggregates: extremes,
  },
  details: {
    type: "jsonb",
    values: `{"sizes": [38, 40], "n": 1.50}|{"n": 12345678901234567890, "10": "a\\nb"}|[]|[1, "x"]|"12"|9|10|true`,
    others:
      "#->'n'|#->>'n'|#::text|jsonb_typeof(#)|#->'n' = '1.5'|#::json|ARRAY[#->'n', '\"7\"']|# @> '{\"sizes\": [38]}'",
  },
  moments: {
    type: "timestamptz[]",
    values: '{}|{"2026-01-31 12:00:00.000001+00",NULL}|{2020-01-01}',
    others: '#[1]|"sentAt" = ANY(#)|#::text|#::date[]',
  },
};

/** These cannot be compared. */
const passedColumns: Readonly<Record<string, Pick<TypedColumn, "type" | "values">>> = {
  address: { type: "inet", values: "10.0.0.9|10.0.0.10/8" },
  note: { type: "json", values: '{"b": 1,\n "a": [2]}|"text"' },
};

const allColumns = Object.entries({ ...columns, ...passedColumns });

export const typedEnum = `CREATE TYPE "Level" AS ENUM ('low', 'medium', 'high', 'it''s, urgent')`;
export const typedTable = `CREATE TABLE items (id int PRIMARY KEY, ${allColumns.map(([name, { type }]) => `${name} ${type}`).join(", ")})`;

const oneOf = (random: Random, list: string): string => random.pick(list.split(/(?<!\|)\|(?!\|)/));

export function randomTypedRow(random: Random, id: number): string {
  const values = allColumns.map(([, column]) => (random.chance(0.15) ? "NULL" : `'${oneOf(random, column.values)}'`));
  return `(${id}, ${values.join(", ")})`;
}

const choices = "coalesce(#, ~)|nullif(#, ~)|greatest(#, #)|least(#, ~)|CASE WHEN id % 2 = 0 THEN # ELSE # END";
const conditions = "# = ~|# < ~|# >= ~|# <> #|# > #|# IN (~, ~)|# BETWEEN ~ AND ~|# IS DISTINCT FROM ~";

export function randomTypedQuery(random: Random, table: string): string {
  const pickColumn = (): string => random.pick(Object.keys(columns));
  const fill = (name: string, templates: (column: TypedColumn) => string, depth = 1): string => {
    const column = columns[name] as TypedColumn;
    return oneOf(random, templates(column)).replaceAll(/[#~]/g, (sign) => {
      if (sign === "~") return `'${oneOf(random, column.values)}'`;
      if (depth === 0 || random.chance(0.5)) return name;
      return `(${fill(name, ({ closed = choices }) => random.pick([closed, choices]), depth - 1)})`;
    });
  };
  const several = (templates: (column: TypedColumn) => string, depth?: number): string =>
    Array.from({ length: 6 }, (_, index) => `${fill(pickColumn(), templates, depth)} AS "outPut${index}"`).join(", ");
  const [key, other, direction] = [pickColumn(), pickColumn(), oneOf(random, "ASC|DESC|NULLS FIRST")];
  const scalars = several(({ others }) => random.pick([others, others, conditions, "#|#|jsonb_build_array(#)"]));
  const anyAggregate = `count(DISTINCT #)|jsonb_agg(# ORDER BY ${other} ${direction}, id)|jsonb_agg(DISTINCT #)|percentile_disc(0.5) WITHIN GROUP (ORDER BY #)`;
  const aggregates = several((column) => random.pick([column.aggregates ?? anyAggregate, anyAggregate]), 0);
  return random.pick([
    `SELECT id, ${scalars} FROM ${table}`,
    `SELECT id, address, note, ${scalars} FROM ${table} WHERE ${fill(key, () => conditions)}`,
    `SELECT id, ${scalars} FROM ${table} ORDER BY ${key} ${direction}, id LIMIT 7`,
    `SELECT ${key}, ${aggregates} FROM ${table} GROUP BY 1`,
    `SELECT DISTINCT ON (${key}) id, ${scalars} FROM ${table} ORDER BY ${key}, ${other} ${direction}, id`,
    random.pick([
      `SELECT DISTINCT ${key} FROM ${table} ORDER BY 1 ${direction} LIMIT 2`,
      `SELECT id, rank() OVER (PARTITION BY ${other} ORDER BY ${key} ${direction}), lag(${key}) OVER (ORDER BY id) FROM ${table}`,
      `SELECT a.id, b.${other} FROM ${table} a JOIN ${table} b ON a.${key} ${oneOf(random, "=|<")} b.${key} WHERE a.id < 5`,
      `SELECT id FROM ${table} WHERE ${key} IN (SELECT ${key} FROM ${table} WHERE id < 3)`,
      `SELECT ${key} FROM ${table} WHERE id < 4 UNION SELECT ${key} FROM ${table} WHERE id > 17`,
    ]),
  ]);
}
