/** Random queries for both ksqlDB and PostgreSQL: filters, groups, joins and arrays that are expanded to rows. */
import type { Random } from "../../../crash/src/random.ts";
import { RandomExpressions } from "./expressions/random-expressions.ts";
import type { Column, Term } from "./expressions/terms.ts";
import { facts, type InputSource, peopleTable, placesTable } from "./finished-input.ts";
import { ksqldbRules as rules } from "./ksqldb-rules.ts";

export interface RandomQuery {
  /** What a persistent query with this SELECT creates. */
  readonly makes: "STREAM" | "TABLE";
  readonly ksqldb: string;
  readonly postgres: string;
  readonly columns: readonly { readonly name: string; readonly isArray: boolean }[];
  /** Columns by which no two rows are equal. */
  readonly orderBy: string;
}

interface Item {
  readonly name: string;
  readonly ksqldb: string;
  readonly postgres: string;
  readonly isArray: boolean;
}

interface Relation {
  readonly from: string;
  /** Their names in PostgreSQL can differ. */
  readonly columns: readonly Column[];
  readonly isTable: boolean;
  /** The columns that identify a row. The first one must be in every result. */
  readonly keys: readonly Item[];
  /** The column that orders a stream's rows by arrival; empty for tables. */
  readonly arrival: string;
}

export function randomQuery(random: Random): RandomQuery {
  const relation = random.pick([
    single(facts),
    single(peopleTable),
    withTable(random),
    ofTables(random),
    byForeignKey(random),
  ]);
  const expressions = new RandomExpressions(random, relation.columns);
  const where = random.chance(0.5) ? [expressions.of("BOOLEAN")] : [];
  if (random.chance(0.45)) return grouped(random, relation, expressions, where);
  const isKey = (text: string) => relation.keys.some(({ ksqldb }) => ksqldb === text);
  const values = itemsOf(random, expressions).map((each) =>
    isKey(each.ksqldb) ? { ...each, ksqldb: `AS_VALUE(${each.ksqldb})` } : each,
  );
  const items = [...relation.keys, ...values];
  if (!relation.isTable && random.chance(0.2)) items.push(...explosions(random, relation));
  const query = queryOf(relation, items, where, {});
  return items.some(({ name }) => name.startsWith("x")) ? { ...query, orderBy: namesOf(items) } : query;
}

function columnsOf({ columns }: InputSource, alias: string): Column[] {
  return columns.map(({ name, type }) => ({ ksqldb: `${alias}.${name}`, postgres: `${alias}.${name}`, type }));
}

function item(name: string, ksqldb: string, postgres = ksqldb, isArray = false): Item {
  return { name, ksqldb, postgres, isArray };
}

function single(source: InputSource): Relation {
  return {
    from: `${source.name} a`,
    columns: [...columnsOf(source, "a"), ...(source.isTable ? arraysOf("a.t", "a.person") : [])],
    isTable: source.isTable,
    keys: [item("k", "a.id")],
    arrival: "a.id",
  };
}

function withTable(random: Random): Relation {
  return {
    from: `facts a ${random.pick(["JOIN", "LEFT JOIN"])} people b ON a.person = b.id`,
    columns: [...columnsOf(facts, "a"), ...columnsOf(peopleTable, "b")],
    isTable: false,
    keys: [item("k", "a.person"), item("n", "a.id")],
    arrival: "a.id",
  };
}

function ofTables(random: Random): Relation {
  const join = random.pick(["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"]);
  const key =
    join === "FULL JOIN"
      ? item("k", "ROWKEY", "COALESCE(a.id, b.id)")
      : item("k", join === "RIGHT JOIN" ? "b.id" : "a.id");
  return {
    from: `people a ${join} places b ON a.id = b.id`,
    columns: [
      ...columnsOf(peopleTable, "a").slice(1),
      ...columnsOf(placesTable, "b").slice(1),
      ...arraysOf("a.t", "b.t"),
    ],
    isTable: true,
    keys: [key],
    arrival: "",
  };
}

function byForeignKey(random: Random): Relation {
  return {
    from: `people a ${random.pick(["JOIN", "LEFT JOIN"])} places b ON a.place = b.id`,
    columns: [...columnsOf(peopleTable, "a"), ...columnsOf(placesTable, "b"), ...arraysOf("a.t", "b.t")],
    isTable: true,
    keys: [item("k", "a.id")],
    arrival: "",
  };
}

/** Tables have no ARRAY columns, so these create arrays from others. */
function arraysOf(one: string, other: string): Column[] {
  const [texts, numbers] = [`ARRAY[${one}, 'a', ${other}]`, "ARRAY[a.i, 5]"];
  return [
    { ksqldb: texts, postgres: texts, type: "ARRAY<VARCHAR>" },
    { ksqldb: numbers, postgres: numbers, type: "ARRAY<INT>" },
  ];
}

function itemsOf(random: Random, expressions: RandomExpressions): Item[] {
  return Array.from({ length: 1 + random.integer(3) }, (_, index) => {
    const { term, type } = expressions.any();
    return item(`c${index}`, term.ksqldb, whole(term), type.startsWith("ARRAY"));
  });
}

function whole({ postgres, needs }: Term): string {
  return rules.wholeExpression(postgres, needs);
}

function explosions(random: Random, { columns }: Relation): Item[] {
  const lists = columns.filter(({ type }) => type.startsWith("ARRAY"));
  return lists
    .slice(random.integer(2))
    .map(({ ksqldb, postgres }, index) => item(`x${index}`, `EXPLODE(${ksqldb})`, rules.explode(postgres)));
}

function namesOf(items: readonly Item[]): string {
  return items
    .filter(({ isArray }) => !isArray)
    .map(({ name }) => name)
    .join(", ");
}

interface Clauses {
  readonly groupBy?: readonly Item[];
  readonly having?: Term;
}

function queryOf(
  { from, isTable, keys }: Relation,
  items: readonly Item[],
  where: readonly Term[],
  { groupBy, having }: Clauses,
): RandomQuery {
  const select = (dialect: "ksqldb" | "postgres") =>
    `SELECT ${items.map((each) => `${each[dialect]} AS ${each.name}`).join(", ")} FROM ${from}`;
  const present = groupBy === undefined ? [] : [rules.groupedRows(groupBy.map(({ postgres }) => postgres))];
  const conditions = [...where.map(whole), ...present].map((condition) => `(${condition})`);
  const clause = (word: string, texts: readonly string[], between = ", ") =>
    texts.length === 0 ? "" : ` ${word} ${texts.join(between)}`;
  return {
    makes: isTable || groupBy !== undefined ? "TABLE" : "STREAM",
    ksqldb:
      select("ksqldb") +
      clause(
        "WHERE",
        where.map(({ ksqldb }) => ksqldb),
      ) +
      clause(
        "GROUP BY",
        (groupBy ?? []).map(({ ksqldb }) => ksqldb),
      ) +
      clause("HAVING", having === undefined ? [] : [having.ksqldb]),
    postgres:
      select("postgres") +
      clause("WHERE", conditions, " AND ") +
      clause(
        "GROUP BY",
        (groupBy ?? []).map(({ postgres }) => postgres),
      ) +
      clause("HAVING", having === undefined ? [] : [whole(having)]),
    columns: items.map(({ name, isArray }) => ({ name, isArray })),
    orderBy: namesOf(groupBy ?? keys),
  };
}

function grouped(
  random: Random,
  relation: Relation,
  expressions: RandomExpressions,
  where: readonly Term[],
): RandomQuery {
  const groupBy = Array.from({ length: 1 + random.integer(2) }, (_, index) => {
    const term = random.chance(0.5)
      ? expressions.of(random.pick(["INT", "VARCHAR", "DATE"] as const), 2)
      : small(random, relation);
    return item(`g${index}`, term.ksqldb, whole(term));
  });
  const [first, second] = groupBy;
  const groups = first?.ksqldb === second?.ksqldb ? groupBy.slice(0, 1) : groupBy;
  const totals = totalsOf(random, relation);
  if (relation.isTable) {
    const chosen = totals.filter(() => random.chance(0.5));
    const items = [
      item("c", "COUNT(*)"),
      ...chosen.map(({ ksqldb, postgres }, index) => item(`c${index}`, ksqldb, postgres)),
    ];
    return queryOf(relation, [...groups, ...items], where, { groupBy: groups, having: rules.groupsWithRows });
  }
  const ofTotals = new RandomExpressions(random, totals);
  const having = random.chance(0.4) ? { having: ofTotals.of("BOOLEAN", 1) } : {};
  const isGroup = (text: string) => groups.some(({ ksqldb }) => ksqldb === text);
  const results = itemsOf(random, ofTotals).filter(({ ksqldb }) => !isGroup(ksqldb));
  return queryOf(relation, [...groups, ...results, item("c", "COUNT(*)")], where, { groupBy: groups, ...having });
}

/** A column with few different values, for groups. */
function small(random: Random, { columns }: Relation): Term {
  const { ksqldb, postgres } = random.pick(columns.filter(({ ksqldb: name }) => /\.(person|place|b|t)$/.test(name)));
  return { ksqldb, postgres, power: 9, needs: [] };
}

/** The aggregates of a group. Tables support fewer of them, because not every aggregate can remove a row. */
function totalsOf(random: Random, { columns, isTable, arrival }: Relation): Column[] {
  const one = (type: Column["type"]): Column => random.pick(columns.filter((column) => column.type === type));
  const [i, l, d, f, t, b, day] = [
    one("INT"),
    one("BIGINT"),
    one("DECIMAL(12, 3)"),
    one("DOUBLE"),
    one("VARCHAR"),
    one("BOOLEAN"),
    one("DATE"),
  ];
  const sums: Column[] = [
    { type: "BIGINT", ksqldb: `COUNT(${t.ksqldb})`, postgres: `COUNT(${t.postgres})` },
    { type: "INT", ksqldb: `SUM(${i.ksqldb})`, postgres: rules.ofNoValues(rules.sum(i.postgres, "INT")) },
    { type: "BIGINT", ksqldb: `SUM(${l.ksqldb})`, postgres: rules.ofNoValues(rules.sum(l.postgres, "BIGINT")) },
    { type: "DOUBLE", ksqldb: `SUM(${f.ksqldb})`, postgres: rules.ofNoValues(`SUM(${f.postgres})`) },
    { type: "DOUBLE", ksqldb: `AVG(${i.ksqldb})`, postgres: rules.average(i.postgres) },
    { type: "DOUBLE", ksqldb: `AVG(${d.ksqldb})`, postgres: rules.average(d.postgres) },
  ];
  if (isTable) {
    const [wide, same] = [`CAST(${d.ksqldb} AS DECIMAL(30, 3))`, rules.ofNoValues(`SUM(${d.postgres})`)];
    return [...sums, { type: "BIGINT", ksqldb: `SUM(${wide})`, postgres: `(${same})::numeric(30, 3)` }];
  }
  const both = (type: Column["type"], name: string, { ksqldb, postgres }: Column): Column => ({
    type,
    ksqldb: `${name}(${ksqldb})`,
    postgres: `${name}(${postgres})`,
  });
  const last = (type: Column["type"], { ksqldb, postgres }: Column): Column => ({
    type,
    ksqldb: `LATEST_BY_OFFSET(${ksqldb})`,
    postgres: `(array_agg(${postgres} ORDER BY ${arrival} DESC) FILTER (WHERE ${postgres} IS NOT NULL))[1]`,
  });
  const list = (type: Column["type"], { ksqldb, postgres }: Column): Column => ({
    type,
    ksqldb: `COLLECT_LIST(${ksqldb})`,
    postgres: `array_agg(${postgres} ORDER BY ${arrival})`,
  });
  return [
    ...sums,
    both("INT", "MAX", i),
    both("BIGINT", "MIN", l),
    both("DECIMAL(12, 3)", "MAX", d),
    both("DATE", "MIN", day),
    both("VARCHAR", "MAX", t),
    { type: "BIGINT", ksqldb: `COUNT_DISTINCT(${t.ksqldb})`, postgres: `COUNT(DISTINCT ${t.postgres})` },
    last("BOOLEAN", b),
    last("VARCHAR", t),
    list("ARRAY<VARCHAR>", t),
    list("ARRAY<INT>", i),
  ];
}
