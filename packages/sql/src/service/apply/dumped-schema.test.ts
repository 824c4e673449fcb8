/** A schema as pg_dump writes it, and views as PostgreSQL prints them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { printStatement } from "../../statements/print-statement.ts";
import { parseStatements } from "../../statements/read-statements.ts";
import { queryFinalRows } from "../../testing/final-rows.ts";
import { openTestService, runStatements } from "../../testing/open-test-service.ts";
import { readDeclarations } from "./declarations.ts";
import { withMergedAlterations, withoutPsqlLines } from "./dumped-schema.ts";

test("a dumped schema is a list of declarations, whose tables have their later keys and defaults", () => {
  const text = String.raw`\restrict key1
SELECT pg_catalog.set_config('search_path', '', false);
CREATE TABLE public.t (id integer NOT NULL, n integer);
ALTER TABLE public.t_id_seq OWNER TO postgres;
ALTER TABLE ONLY public.t ALTER COLUMN id SET DEFAULT nextval('public.t_id_seq'::regclass);
ALTER TABLE ONLY public.t ADD CONSTRAINT t_pkey PRIMARY KEY (id);
\unrestrict key1`;
  const declare = (given: string) => {
    const statements = parseStatements(withoutPsqlLines(given), { dialect: "postgresql" });
    return readDeclarations(withMergedAlterations(statements), new Map(), undefined);
  };
  const [create] = declare(text);
  assert(create?.statement.type === "create source");
  const [id] = create.statement.columns;
  assert.deepEqual([id?.role, id?.default], ["PRIMARY KEY", "identity"], printStatement(create.statement));
  assert.throws(() => declare(`${text}\nALTER TABLE t DROP COLUMN n;`), /Only CREATE/);
});

test("expressions are valid as PostgreSQL prints them in a view", async () => {
  const service = openTestService();
  runStatements(service, "SET 'samsa.sql.dialect' = 'postgresql';");
  for (const condition of [
    "'ab' ~~ 'a%'::text AND 'ab' !~~ 'A%' AND 'ab' ~~* 'A%' AND NOT 'ab' !~~* 'A%'",
    "'a%' ~~ like_escape('a!%'::text, '!'::text) AND 'ab' !~~ like_escape('a!%'::text, '!'::text)",
    "'ab' ~~* ANY (ARRAY['x'::text, 'A%'::text]) AND 'ab' !~~ ALL (ARRAY['x'::text])",
    "'ab' OPERATOR(pg_catalog.~~) 'a_'",
    "'01:30:00'::interval minute = interval '90' minute",
    `json_extract_path_text('{"a": [7]}'::json, VARIADIC ARRAY['a'::text, '0'::text]) = '7'`,
    "N'it''s ' = 'it''s'",
    "concat('a', NULL::unknown) = 'a'",
  ])
    assert.deepEqual((await queryFinalRows(service, `SELECT ${condition};`)).rows, [[true]], condition);
});

test("a domain is another name for its type, and names the constraints that are not enforced", async () => {
  const text = "CREATE DOMAIN public.year AS integer CONSTRAINT recent CHECK (VALUE > 1900); CREATE DOMAIN n bigint;";
  const notices = parseStatements(text, { dialect: "postgresql" }).map((each) => "notices" in each && each.notices);
  assert.deepEqual(notices, [["Not enforced: year CONSTRAINT recent CHECK (VALUE > 1900)."], []]);
  const service = openTestService();
  runStatements(service, `SET 'samsa.sql.dialect' = 'postgresql'; ${text} ALTER DOMAIN n OWNER TO postgres;`);
  assert.deepEqual((await queryFinalRows(service, "SELECT '2006'::public.year + 1;")).rows, [[2007]]);
});
