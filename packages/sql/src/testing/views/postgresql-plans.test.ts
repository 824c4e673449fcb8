/** The plans, costs and refusals of the dialect `postgresql`. postgres-results.test.ts checks its rows. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { syntaxOf } from "../../language/settings/statement-version.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import { openTestService, runStatements } from "../open-test-service.ts";
import type { TestService } from "../test-service.ts";
import { builderQueries } from "./builder-queries.ts";
import { send, viewOf } from "./case-views.ts";
import { viewCaseSources } from "./random-cases.ts";
import { planOfView } from "./view-plans.ts";

const sources = `${viewCaseSources} SET 'samsa.sql.dialect' = 'postgresql';`;
const [postgresql, standard] = [serviceWith(sources), serviceWith(viewCaseSources)];

function serviceWith(statements: string): TestService {
  const service = openTestService();
  runStatements(service, statements);
  return service;
}

/** The conditions form a tree over the tables. Both are in a random order. */
function randomConnectedJoin(seed: number): string {
  const { random } = createSimulation({ seed }).world("joins");
  const shuffled = (items: string[]): string[] =>
    [...items].flatMap(() => items.splice(random.integer(items.length), 1));
  const names = Array.from({ length: 4 + (seed % 9) }, (_, index) => `t${index}`);
  const conditions = names.slice(1).flatMap((one, index) => {
    const other = names[random.integer(index + 1)];
    const links = [
      `${one}.a = ${other}.id`,
      `${other}.a + 1 = ${one}.b`,
      `(${one}.a = ${other}.a AND ${one}.b = 1 OR ${other}.b = 2 AND ${other}.a = ${one}.a)`,
    ];
    const others = [`${one}.b < t0.b`, `${one}.c = 'x'`, `EXISTS (SELECT 1 FROM u WHERE u.id = ${one}.a)`];
    return [links[random.integer(3)], others[random.integer(9)]].filter((each) => each !== undefined);
  });
  const tables = names.map(
    (name) => `t ${name}${random.integer(6) > 0 ? "" : ` LEFT JOIN u u${name} ON u${name}.id = ${name}.b`}`,
  );
  return `SELECT t0.a FROM ${shuffled(tables).join(seed % 2 ? ", " : " CROSS JOIN ")} WHERE ${shuffled(conditions).join(" AND ")}`;
}

test("random connected joins of 4 to 12 tables have no cross product, unlike in the standard dialect", () => {
  for (let seed = 0; seed < 54; seed++) {
    const query = randomConnectedJoin(seed);
    assert.equal(planOfView(postgresql, query).keylessJoins, 0, query);
  }
  assert.notEqual(planOfView(standard, randomConnectedJoin(8)).keylessJoins, 0);
});

test("CREATE warns of a cross product, unless one side is bounded or the join has an index", async () => {
  const warningsOf = async (from: string): Promise<string> => {
    const service = serviceWith(sources);
    const statements = parseStatements(`CREATE MATERIALIZED VIEW v AS SELECT t.a FROM ${from};`, syntaxOf(service));
    const warnings = statements.flatMap((statement) => service.run(statement)?.warnings ?? []);
    await service.close();
    return warnings.join();
  };
  for (const from of [
    "t, u",
    "t LEFT JOIN u ON t.a = u.a OR t.b <> u.b",
    "t WHERE EXISTS (SELECT 1 FROM u WHERE t.c LIKE c)",
  ])
    assert.match(await warningsOf(from), /^The join of t with u is a cross product/i, from);
  for (const from of [
    "t, (SELECT count(*) FROM u) n, (VALUES (1), (2)) v, (SELECT * FROM s ORDER BY a LIMIT 3) f",
    "t, u WHERE u.id = 1 AND EXISTS (SELECT 1 FROM s)",
    "t JOIN u ON t.a BETWEEN u.a AND u.b",
    "t JOIN u ON t.a = u.a OR t.b = u.b",
  ])
    assert.equal(await warningsOf(from), "", from);
});

test("the nested relations of query builders keep their table's key, and need no domain or sorted lookup", () => {
  for (const [name, query] of Object.entries(builderQueries)) {
    const { key, nodes, keylessJoins } = planOfView(postgresql, query);
    const needless = nodes.filter((text) => /^(DISTINCT|TOP 1) /.test(text));
    assert.deepEqual({ name, key, needless, keylessJoins }, { name, key: ["a"], needless: [], keylessJoins: 0 });
  }
});

test("the work for one change is the same with ten times the rows, for OR, LATERAL and grouping sets", () => {
  for (const query of [
    "SELECT t.id FROM t JOIN u ON t.a = u.a AND t.b = 0 OR u.a = t.a AND u.b > 0",
    "SELECT t.id FROM t JOIN u ON t.a = u.a OR t.b = u.b",
    "SELECT t.id, u.c FROM t LEFT JOIN u ON u.id IN (t.a, t.b)",
    "SELECT id, (SELECT sum(u.b * t.b) FROM u WHERE u.a = t.a AND u.b <= t.b) FROM t",
    "SELECT id, (SELECT count(*) FROM u x, u y WHERE x.a = t.a AND y.b = t.b) FROM t",
    "SELECT a, c, max(b) FROM t GROUP BY CUBE (a, c)",
    builderQueries.Drizzle as string,
  ]) {
    const [few = 0, many = 0] = [10, 100].map((count) => {
      const view = viewOf(query, sources);
      const write = (id: number): void => {
        for (const topic of ["t", "u"]) send(view, topic, id, { a: id, b: id, c: "x" });
      };
      for (let id = 1; id <= count; id++) write(id);
      view.settle();
      view.work = 0;
      write(1000);
      view.settle();
      return view.work;
    });
    assert.ok(many <= 1.2 * few, `${query}: ${few}, then ${many}`);
  }
});

test("a constant for a join's key also limits the state of the other side", () => {
  const view = viewOf("SELECT (SELECT json_agg(s) FROM s WHERE s.a = t.id) FROM t WHERE id = 1", sources);
  const sizes = [1, 2, 3].map((a) => {
    send(view, "s", a, { a, ts: 1000 });
    view.settle();
    return view.stateSize;
  });
  assert.ok(view.stateSize > 0);
  assert.equal(sizes[2], sizes[0]);
});

test("EMIT FINAL takes windows with grouping sets, and subqueries that are bounded by time", () => {
  const soon = "FROM s WHERE b = x.b AND ts > x.ts AND ts < x.ts + INTERVAL '2' SECOND";
  for (const query of [
    "SELECT c, count(*) FROM TUMBLE(s, ts, INTERVAL '5' SECOND) GROUP BY window_start, ROLLUP (c)",
    `SELECT a FROM s x WHERE NOT EXISTS (SELECT 1 ${soon})`,
    `SELECT y.a FROM s x LEFT JOIN LATERAL (SELECT a ${soon}) y ON true`,
  ])
    assert.ok(planOfView(postgresql, `${query} EMIT FINAL`).nodes.includes("EMIT FINAL"), query);
});

test("a scalar subquery with two rows is an error only for the outer row that reads them", () => {
  const view = viewOf("SELECT id, (SELECT b FROM u WHERE u.a = t.id) FROM t", sources);
  for (const [id, a] of [1, 2, 2].entries()) send(view, "u", id, { a, b: 7 });
  send(view, "t", 1, {});
  view.settle();
  assert.equal(view.problems.length, 0);
  send(view, "t", 2, {});
  view.settle();
  assert.deepEqual(view.rows, ['{"id":1,"b":7}', '{"id":2,"b":null}']);
  assert.match(view.problems[0]?.reason ?? "", /more than one row/);
});

test("invalid, unsupported and excessive queries are refused by name", () => {
  const doubled = `${"SELECT sum(a) OVER ()::int AS a FROM (".repeat(30)}SELECT x.a${") y".repeat(30)}`;
  for (const [query, message] of [
    ["WITH RECURSIVE r AS (SELECT 1) SELECT * FROM r, t", /WITH RECURSIVE is not supported/],
    ["SELECT 1 FROM t, (SELECT t.a) x", /FROM has no table t/],
    ["SELECT 1 FROM t RIGHT JOIN LATERAL (SELECT t.a) x ON true", /RIGHT JOIN cannot refer/],
    ["SELECT (SELECT sum(id) FROM s) FROM t", /aggregate of the outer query/],
    ["SELECT (SELECT t.b) FROM t GROUP BY a", /b must be in GROUP BY/],
    ["SELECT b FROM t GROUP BY ROLLUP (id)", /b must be in GROUP BY/],
    ["SELECT to_json(t) FROM t GROUP BY a", /t\.\* must be in GROUP BY/],
    ["SELECT GROUPING(a + 1) FROM t GROUP BY ROLLUP (a)", /argument of GROUPING/],
    ["SELECT t::text FROM t", /cast of a whole row/],
    ["SELECT nth_value(a, 0) OVER () FROM t", /from 1 on/],
    [`SELECT 1 FROM t GROUP BY CUBE (a${", a".repeat(40)})`, /at most 4096 grouping sets/],
    [`SELECT (${doubled}) FROM t x`, /more than 2000 steps/],
  ] as const)
    assert.throws(() => planOfView(postgresql, query), message, query);
});

test("the standard dialect refuses the forms that 0.9 cannot plan", () => {
  for (const query of [
    "WITH unused AS (SELECT 1 FROM t, LATERAL (SELECT 1) x) SELECT a FROM t",
    "SELECT 1 FROM t GROUP BY ()",
    "SELECT GROUPING(a) FROM t GROUP BY a",
    "SELECT to_json(t) FROM t",
    "SELECT array_to_json(ARRAY[a]) FROM t",
    "SELECT cume_dist() OVER () FROM t",
    "SELECT (SELECT t.a) FROM t",
    "SELECT ARRAY(SELECT a FROM u) FROM t",
    "SELECT a > ALL (SELECT a FROM u) FROM t",
    "SELECT json_object_agg(a, b) FROM t",
    "SELECT json_object_keys(c) FROM t",
    "SELECT c::jsonb ?| ARRAY['a'] FROM t",
    "SELECT n FROM t, unnest(ARRAY[a]) WITH ORDINALITY x (item, n)",
    "SELECT 1 FROM t LEFT JOIN u ON u.a IN (SELECT a FROM s)",
  ]) {
    assert.throws(() => planOfView(standard, query), /not supported|only supported|does not|expected/, query);
    assert.doesNotThrow(() => planOfView(postgresql, query), query);
  }
});

test("ARRAY, ANY and ALL of a subquery, and the functions of JSON objects, have PostgreSQL's values after a delete", () => {
  for (const [expression, values] of [
    ["ARRAY(SELECT c FROM t i WHERE i.id < t.id ORDER BY id DESC)", ["{}", "{x}", "{y,x}"]],
    ["b > ALL (SELECT b FROM t i WHERE i.id < t.id)", ["true", null, null]],
    ["b >= ALL (SELECT b FROM t)", ["false", null, null]],
    ["id < ANY (SELECT a FROM t)", ["true", "false", "false"]],
    ["a = ALL (SELECT a FROM t i WHERE i.id >= t.id)", ["false", "false", "true"]],
    [
      "SELECT json_object_agg(id, b ORDER BY id) FROM t i WHERE i.id < t.id",
      [null, '{ "1" : 5 }', '{ "1" : 5, "2" : null }'],
    ],
    ["jsonb_object_agg(a, c) OVER (ORDER BY id)", ['{"1": "x"}', '{"1": "y"}', '{"1": "y", "2": "z"}']],
    [
      "SELECT key || ordinality FROM jsonb_each_text(to_jsonb(t)) WITH ORDINALITY WHERE value = '2'",
      [null, "id4", "a1"],
    ],
    ["ARRAY(SELECT jsonb_object_keys(jsonb_strip_nulls(to_jsonb(t))))", ["{a,b,c,id}", "{a,c,id}", "{a,b,c,id}"]],
    ["jsonb_set('{\"l\":[0,0]}', ARRAY['l', a::text], to_jsonb(b))", ['{"l": [0, 5]}', null, '{"l": [0, 0, 7]}']],
    [
      "ARRAY['[\"x\",\"y\"]'::jsonb ?| ARRAY[c, 'q'], '{\"x\":1}'::jsonb ?& ARRAY[c, 'x']]",
      ["{t,t}", "{t,f}", "{f,f}"],
    ],
  ] as const) {
    const view = viewOf(`SELECT id, (${expression})::text AS v FROM t`, sources);
    for (const [id, row] of [
      { a: 9, b: 9, c: "w" },
      { a: 1, b: 5, c: "x" },
      { a: 1, c: "y" },
      { a: 2, b: 7, c: "z" },
    ].entries())
      send(view, "t", id, row);
    view.settle();
    send(view, "t", 0, null);
    view.settle();
    assert.deepEqual(
      view.rows,
      values.map((v, index) => JSON.stringify({ id: index + 1, v })),
      expression,
    );
  }
});
