/**
 * Random queries in standard SQL. Each has the columns `a` and `b`, which are integers, and the text `c`, so any can be
 * a part of another. Their results do not depend on the order of ties.
 */
import type { Random } from "@samsa/env";

/** `<name>` stands for one of the alternatives of that name, and `<a|b>` for one of these words. */
export type Grammar = Readonly<Record<string, readonly string[]>>;

/** Recorded results depend on each alternative and on their order. */
export const standardGrammar: Grammar = {
  leaf: [
    "SELECT a, b, c FROM <s|t|u>",
    "SELECT id AS a, b, c FROM <t|u>",
    "SELECT a, b, c FROM s",
    "<timed>",
    "<timed>",
  ],
  timed: [
    "SELECT extract(epoch FROM window_<start|end>)::int AS a, <total>::int AS b, c FROM <windows> x <|WHERE b < 3> GROUP BY c, window_start, window_end",
    "SELECT extract(epoch FROM window_end)::int AS a, <total>::int AS b, min(c) AS c FROM <windows> x GROUP BY window_end",
    "SELECT extract(epoch FROM window_start)::int AS a, extract(epoch FROM window_end)::int AS b, c FROM <windows> x",
    "SELECT a, b, c FROM (SELECT *, rank() OVER (PARTITION BY window_end ORDER BY b DESC) AS n FROM <windows> w) x WHERE n <= 2",
    "SELECT x.a, y.b, y.c FROM s x <timed join> y.ts BETWEEN x.ts - INTERVAL '<0|2>' SECOND AND x.ts + INTERVAL '<1|3>' SECOND",
    "SELECT x.a, y.b::int AS b, x.c FROM <windows> x <join> (SELECT window_end, <total> AS b FROM <windows> x GROUP BY 1) y USING (window_end)",
    "SELECT a, b, c FROM s x WHERE <NOT|> EXISTS (SELECT 1 FROM s y WHERE y.a = x.a AND x.ts < y.ts AND y.ts <= x.ts + INTERVAL '4' SECOND)",
    "SELECT x.a, y.b, y.c FROM <windows> x <join> <windows> y USING (window_end, a)",
    "SELECT DISTINCT ON (window_end, c) a, b, c FROM <windows> x ORDER BY window_end, c, <order>",
    "SELECT a, <b|n::int AS b>, c FROM (SELECT *, <leaders> AS n FROM (<counts>) g) x WHERE n <= <1|2|3>",
    "SELECT a, <b|n::int AS b>, c FROM (SELECT *, <ranking> AS n FROM s) x WHERE n <= <1|2|3>",
  ],
  counts: [
    "SELECT a, max(b) AS b, c, count(<*|b>) AS votes, 0 AS w FROM s GROUP BY a, c",
    "SELECT a, count(*)::int AS b, c, count(b) AS votes, window_end AS w FROM <windows> x GROUP BY a, c, window_end",
  ],
  leaders: [
    "row_number() OVER (PARTITION BY <w|w, c> ORDER BY votes <DESC|DESC|>, <b,|||> a, c)",
    "<rank|dense_rank>() OVER (<|PARTITION BY c|PARTITION BY w> ORDER BY votes DESC)",
  ],
  "timed join": ["<join> s y ON x.a = y.b AND", "<|LEFT> JOIN s y ON"],
  windows: [
    "TUMBLE(s, ts, INTERVAL '4' SECOND)",
    "HOP(s, ts, INTERVAL '2' SECOND, INTERVAL '6' SECOND)",
    "SESSION(s PARTITION BY c, ts, INTERVAL '3' SECOND)",
  ],
  query: [
    "SELECT <value> AS a, x.b, x.c FROM (<input>) x WHERE <condition>",
    "SELECT DISTINCT <value> AS a, b % 2 AS b, c FROM (<input>) x",
    "SELECT DISTINCT ON (c) a, b, c FROM (<input>) x ORDER BY c, <order>",
    "SELECT <value> AS a, <total>::int AS b, <text> AS c FROM (<input>) x GROUP BY 1 <|HAVING 1 < count(*)>",
    "SELECT <total>::int AS a, <total>::int AS b, c FROM (<input>) x GROUP BY c",
    "SELECT <total>::int AS a, <total>::int AS b, <text> AS c FROM (<input>) x <|WHERE b = 1>",
    "SELECT u.a, count(x.b)::int AS b, u.c FROM u LEFT JOIN (<input>) x ON x.a = u.id GROUP BY u.id",
    "SELECT <x|y>.a, <x|y>.b, <x|y>.c FROM (<input>) x <join> (<input>) y ON <equal> <more>",
    "SELECT x.a, y.b, y.c FROM (<input>) x <join> (<input>) y ON <equal> WHERE <condition> <more>",
    "SELECT x.a, y.b, x.c FROM (<input>) x <|LEFT|RIGHT> JOIN (<leaf>) y ON <related> AND <related>",
    "SELECT a, y.b, x.c FROM (<input>) x <join> (<input>) y USING (a)",
    "WITH w AS (<input>) SELECT x.a, y.b, y.c FROM w x, w y WHERE <equal> <more>",
    "(<input>) <UNION|INTERSECT|EXCEPT> <ALL|> (<input>)",
    "(<input>) UNION <ALL|> (<VALUES (1, 2, 'x'), (NULL, 0, 'é')|SELECT 1, NULL, 'y'>)",
    "SELECT a, item AS b, c FROM (<input>) x, UNNEST(ARRAY[a, b]) item",
    "SELECT * FROM (<input>) x ORDER BY <order> LIMIT <1|3|5> <|OFFSET 2>",
    "SELECT a, <b|n::int AS b>, c FROM (SELECT *, <ranking> AS n FROM (<input>) x) x WHERE n <compare> <1|2|3>",
    "SELECT a, (<over>)::int AS b, c FROM (<input>) x",
    "SELECT (<over>)::int AS a, b, c FROM (<input>) x",
    "SELECT <lag|lead>(a, 2) OVER w AS a, (<fold> OVER (w ROWS <frame>))::int AS b, c FROM (<input>) x WINDOW w AS (<partition> ORDER BY <order>)",
    "SELECT * FROM (<input>) x WHERE <test> <|OR x.b = 1|AND x.a < 3>",
    "SELECT a, b, (<test>)::text AS c FROM (<input>) x",
    "SELECT a, (<scalar>)::int AS b, c FROM (<input>) x",
    "SELECT * FROM (<input>) x WHERE x.b <compare> (<scalar>)",
  ],
  test: [
    "<NOT|> EXISTS (SELECT * FROM (<input>) y <correlated>)",
    "<NOT|> EXISTS (SELECT 1 FROM (<input>) y WHERE <equal> AND <related>)",
    "<value> <NOT|> IN (SELECT y.<a|b> FROM (<input>) y <correlated>)",
    "x.a <NOT|> IN (SELECT max(y.b) FROM (<input>) y <correlated> GROUP BY y.c)",
    "(x.a, x.c) <NOT|> IN (SELECT y.b, y.c FROM (<input>) y WHERE <related>)",
  ],
  scalar: [
    "SELECT <total> <|+ 1> FROM (<input>) y <correlated>",
    "SELECT avg(b) FROM (<input>) y <correlated>",
    "SELECT b FROM (<input>) y <correlated> ORDER BY <order> LIMIT 1",
  ],
  correlated: ["", "WHERE <equal>", "WHERE <equal> AND y.b < 3"],
  join: ["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"],
  equal: ["x.<a|b> = y.<a|b>", "x.a = y.a", "y.c = x.c", "x.a + 1 = y.b", "x.a = y.a AND x.c = y.c"],
  more: ["", "AND <related>"],
  related: [
    "x.b <compare> y.b",
    "y.a <compare> x.b + 1",
    "y.b BETWEEN x.a <|- 1> AND <x.b|x.a + 1>",
    "x.b IS NOT DISTINCT FROM y.b",
    "(x.a = 1 OR y.c = 'x')",
    "y.b < 3",
    "y.a IS <NOT|> NULL",
    "<condition>",
  ],
  condition: ["<value> <compare> <1|2>", "x.c IS <NOT|> NULL", "x.b NOT IN (1, 2)", "NOT (x.a = x.b OR x.c = 'x')"],
  compare: ["=", "<", "<=", ">", ">=", "!="],
  value: ["x.a", "x.b", "x.a + x.b", "coalesce(x.a, x.b, 0)", "CASE WHEN x.c = 'x' THEN x.b END"],
  fold: ["count(*)", "<count|sum|min|max>(<a|b>)", "sum(b) FILTER (WHERE a < 2)"],
  total: [
    "(<fold>)",
    "<min|max>(b)",
    "<count|sum>(DISTINCT b)",
    "(avg(b) * 64)",
    "(4 * sum(b::float8 / 4))",
    "(stddev_samp(b) * 64)",
    "bool_or(a < b)::int",
    "(percentile_disc(0.5) WITHIN GROUP (ORDER BY b DESC))",
    "(4 * percentile_cont(0.25) WITHIN GROUP (ORDER BY b))",
  ],
  text: [
    "<min|max>(c)",
    "left(string_agg(c, ',' ORDER BY b DESC, c), 20)",
    "left(string_agg(DISTINCT c, '' ORDER BY c), 20)",
  ],
  direction: ["", "DESC", "NULLS FIRST", "DESC NULLS LAST"],
  order: ["b <direction>, c <direction>, a", "a <direction>, b, c"],
  partition: ["", "PARTITION BY c", "PARTITION BY a % 2"],
  ranking: [
    "row_number() OVER (<partition> ORDER BY <order>)",
    "<rank|dense_rank>() OVER (<partition> ORDER BY b <direction>)",
  ],
  frame: [
    "BETWEEN <UNBOUNDED|2> PRECEDING AND <1 PRECEDING|CURRENT ROW|1 FOLLOWING|UNBOUNDED FOLLOWING>",
    "BETWEEN <CURRENT ROW|1 FOLLOWING> AND <2|UNBOUNDED> FOLLOWING",
  ],
  over: [
    "<ranking>",
    "<lag|lead>(b<|, 2|, 1, a>) OVER (<partition> ORDER BY <order>)",
    "<fold> OVER (<partition> <|ORDER BY b>)",
    "<fold> OVER (<partition> ORDER BY b <direction> RANGE <frame>)",
    "<fold> OVER (<partition> ORDER BY <order> ROWS <frame>)",
    "<first|last>_value(b) OVER (<partition> ORDER BY <order> ROWS <frame>)",
  ],
};

export function randomQuery(random: Random, depth: number, grammar: Grammar = standardGrammar): string {
  const pick = (choices: readonly string[]): string => choices[random.integer(choices.length)] as string;
  const expand = (text: string): string =>
    text.replace(/<(?![ =])([^>]+)>/g, (_, name: string) =>
      name === "input"
        ? randomQuery(random, random.integer(depth), grammar)
        : expand(pick(grammar[name] ?? name.split("|"))),
    );
  return expand(depth === 0 ? "<leaf>" : "<query>");
}

/** PostgreSQL has no functions for windows of time. */
export function toPostgres(query: string): string {
  const binned = (
    slide: number,
    size: number,
  ): string => `(SELECT s.*, window_start, window_start + INTERVAL '${size} s' AS window_end
    FROM s, generate_series(date_bin('${slide} s', ts, 'epoch'), ts - INTERVAL '${size - 0.001} s', '-${slide} s') window_start)`;
  const sessions = `(SELECT a, b, c, min(ts) OVER w AS window_start, max(ts) OVER w + INTERVAL '3 s' AS window_end
    FROM (SELECT *, count(*) FILTER (WHERE gap > '3 s') OVER (PARTITION BY c ORDER BY ts) AS visit
      FROM (SELECT *, ts - lag(ts) OVER (PARTITION BY c ORDER BY ts) AS gap FROM s) gaps) visits WINDOW w AS (PARTITION BY c, visit))`;
  return query
    .replace(/TUMBLE\(.*?\)/g, binned(4, 4))
    .replace(/HOP\(.*?\)/g, binned(2, 6))
    .replace(/SESSION\(.*?\)/g, sessions);
}
