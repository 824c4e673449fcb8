/** An added or corrected function must not change a view that was stored without it. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlStateOf } from "../../../common/parser/sql-state.ts";
import { applyStatement } from "../../../engine/catalogue/apply-statement.ts";
import type { CatalogueStatement } from "../../../engine/catalogue/catalogue-statement.ts";
import { viewFingerprintOf } from "../../../engine/catalogue/plan-fingerprint.ts";
import { queryFinalRows } from "../../../testing/final-rows.ts";
import { openTestService, runStatements } from "../../../testing/open-test-service.ts";
import type { TestService } from "../../../testing/test-service.ts";
import { type SqlFunction, scalar } from "../../functions/sql-function.ts";
import { defaultFormats } from "../../settings/settings.ts";
import { syntaxOf } from "../../settings/statement-version.ts";
import { parseStatements } from "../../statements/read-statements.ts";

function open(functions: readonly SqlFunction[] = []): TestService {
  const service = openTestService(functions);
  runStatements(
    service,
    `SET 'samsa.sql.dialect' = 'postgresql';
    CREATE TABLE users (email citext PRIMARY KEY, n int, rate numeric(5, 2), born date);
    INSERT INTO users VALUES ('Ann@x.org', 1, 1.15, '2000-03-02'), ('bo@x.org', 2, 2, NULL), ('Zoe@x.org', 3, 2, NULL)`,
  );
  return service;
}

const select = async (service: TestService, text: string): Promise<string> =>
  queryFinalRows(service, text).then(({ rows }) => rows.join(" "), sqlStateOf);

test("a view has the fingerprint of 0.10 unless it calls a corrected function", () => {
  const { catalogue, context, properties, version } = open();
  const isChanged = (value: string): boolean => {
    const [statement] = parseStatements(
      `CREATE MATERIALIZED VIEW v AS SELECT ${value} FROM users`,
      syntaxOf({ version }),
    );
    const options = {
      functions: context.functions,
      number: 9,
      formats: defaultFormats(properties),
      properties,
      version,
    };
    const [old, current] = [true, false].map((keepsFunctions) =>
      viewFingerprintOf(applyStatement(statement as CatalogueStatement, catalogue, { ...options, keepsFunctions })),
    );
    return old !== current;
  };
  const same = ["rate * 2", "n ^ 2", "rate::float8 ^ 2", "sqrt(rate)", "rate * 10.0 ^ 2::float8", "power(2.0, 3)"];
  assert.deepEqual(same.filter(isChanged), []);
  assert(["floor(100 * rate ^ n)", "floor(100 * sqrt(rate))"].every(isChanged));
});

test("a user's function comes before an added one of its name", async () => {
  const service = open(["TO_HEX", "AGE", "REGEXP_MATCHES"].map((name) => scalar(name, ["INT"], "INT", () => 7)));
  assert.equal(await select(service, "SELECT to_hex(1), age(1), regexp_matches(1)"), "7,7,7");
});

test("a view follows age(date) with the clock", async () => {
  const service = open();
  runStatements(
    service,
    `SET 'samsa.test.now' = '2026-03-01 12:00';
    CREATE MATERIALIZED VIEW ages AS SELECT n, extract(year FROM age(born))::int AS years FROM users WHERE n = 1`,
  );
  assert.equal(await select(service, "SELECT years FROM ages"), "25");
  runStatements(service, "SET 'samsa.test.now' = '2026-03-02 00:01'");
  assert.equal(await select(service, "SELECT years FROM ages"), "26");
});

test("a citext is compared, joined, sorted, grouped and matched without its case", async () => {
  const service = open();
  const spellings = "(VALUES ('a'::citext, 1), ('A', 2), ('b', 3)) v (email, n)";
  runStatements(service, "UPDATE users SET n = 4 WHERE email = 'BO@X.ORG'");
  for (const [text, expected] of [
    ["SELECT n FROM users WHERE email = 'ann@X.org' OR email IN ('BO@x.org', 'other') ORDER BY n", "1 4"],
    ["SELECT n FROM users WHERE email = 'ann@X.org'", "1"],
    ["SELECT n FROM users WHERE email = left('ann@x.org', 8 + n)", ""],
    ["SELECT n FROM users WHERE email = ANY ('{ZOE@X.ORG}')", "3"],
    ["SELECT n FROM users ORDER BY email", "1 4 3"],
    [
      "SELECT max(email), count(DISTINCT email) FROM (SELECT email FROM users UNION ALL SELECT 'ANN@x.org') u",
      "Zoe@x.org,3",
    ],
    ["SELECT n FROM users JOIN (VALUES ('ZOE@X.ORG'::citext)) v (email) USING (email)", "3"],
    ["SELECT lower(email), length(email) FROM users WHERE email LIKE 'a%' AND email ~ '^ANN'", "ann@x.org,9"],
    ["SELECT n FROM users WHERE email = 'ann@X.org'::text", ""],
    ["SELECT n FROM users WHERE email = 'ann@X.org'::citext", "1"],
    ["SELECT n FROM users WHERE email OPERATOR(public.=) 'ann@X.org'::public.citext", "1"],
    [
      `SELECT email, count(*) FROM ${spellings} GROUP BY email HAVING email = 'a' OR count(*) = 1 ORDER BY 1`,
      "A,2 b,1",
    ],
    [`SELECT upper(email), min(email::text) FROM ${spellings} GROUP BY email, email ORDER BY email`, "A,A B,b"],
    [`SELECT DISTINCT email FROM ${spellings} ORDER BY email`, "A b"],
    [`SELECT DISTINCT ON (email) n FROM ${spellings} ORDER BY email, n DESC`, "2 3"],
    [`SELECT email FROM ${spellings} UNION SELECT 'B' ORDER BY 1`, "A B"],
    [`SELECT email FROM ${spellings} GROUP BY ROLLUP (email)`, "0A000"],
    ["SELECT strpos(email, 'a') FROM users", "0A000"],
  ] as const)
    assert.equal(await select(service, text), expected, text);
});

test("equal intervals and equal documents form one group", async () => {
  const service = open();
  for (const [one, other, shown] of [
    ["interval '1 day'", "interval '24 hours'", "extract(epoch FROM x)::int / 86400"],
    ["'[1]'::jsonb", "'[1.0]'::jsonb", "jsonb_array_length(x)"],
  ]) {
    const values = `(VALUES (${one}), (${other})) v (x)`;
    for (const rows of [
      `SELECT DISTINCT x FROM ${values}`,
      `SELECT DISTINCT ON (x) x FROM ${values}`,
      `SELECT x FROM ${values} GROUP BY x HAVING count(*) = 2`,
      `SELECT ${one} AS x UNION SELECT ${other}`,
      `SELECT ${one} AS x INTERSECT SELECT ${other}`,
      `SELECT x FROM ${values} EXCEPT SELECT NULL`,
    ])
      assert.equal(await select(service, `SELECT ${shown} FROM (${rows}) r`), "1", rows);
    assert.equal(await select(service, `SELECT count(*) FROM (SELECT ${one} EXCEPT SELECT ${other}) r`), "0");
    assert.equal(await select(service, `SELECT count(*) FROM ${values} GROUP BY ROLLUP (x)`), "0A000");
  }
});
