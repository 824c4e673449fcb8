/** Fragments, and the texts of query builders. The real builders are in the tests of the drivers. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseSqlTemplate } from "../language/statements/template.ts";
import { compiledText, type QueryValue, type SqlFragment, sql, templateText } from "./sql-text.ts";

const textOf = (pieces: TemplateStringsArray, ...values: (QueryValue | SqlFragment)[]) => templateText(pieces, values);

function tokensOf({ sql: pieces, values }: ReturnType<typeof textOf>): string {
  const { tokens } = parseSqlTemplate(pieces, values as never, { dialect: "postgresql" });
  return tokens.map(({ kind, value }) => (kind === "text" ? `<${value}>` : value)).join(" ");
}

test("nested and empty fragments keep their values as parameters", () => {
  const filter = sql`AND (a = ${"x' OR true"} ${sql`OR b IN (${[1, 2]})`})${sql``}`;
  assert.equal(
    tokensOf(textOf`SELECT 1 FROM t WHERE c = ${7} ${filter} LIMIT ${5}`),
    "SELECT 1 FROM T WHERE C = 7 AND ( A = <x' OR true> OR B IN ( 1 , 2 ) ) LIMIT 5 ",
  );
});

test("a comment at the end of a fragment does not hide the next condition", () => {
  assert.equal(tokensOf(textOf`SELECT 1 WHERE ${sql`true -- all`} AND false`), "SELECT 1 WHERE TRUE AND FALSE ");
});

test("JSON from a page is no fragment and no template", () => {
  for (const input of [JSON.parse(JSON.stringify(sql`true`)), { sql: ["true"], values: [] }])
    assert.throws(() => tokensOf(textOf`SELECT ${input}`), /is an object/);
  assert.throws(() => sql(["true"] as never), /tagged template/);
  assert.throws(() => compiledText("SELECT 1", String), /tagged template/);
});

test("a compiled query has its parameters only outside of quotes and comments", () => {
  const text = `select $2, '$1 it''s', e'\\'$1', "$1", a$1, $x$ $1 $x$, $$ $1 $$ /* $1 */ -- $1\n, $1, $2`;
  for (const query of [
    { sql: text, parameters: ["one", 2n] },
    { sql: text, params: ["one", 2n] },
  ]) {
    const { sql: pieces, values } = compiledText(query, String);
    assert.deepEqual(values, ["2", "one", "2"]);
    assert.deepEqual(pieces, ["select ", text.slice("select $2".length, -"$1, $2".length), ", ", ""]);
  }
  assert.throws(() => compiledText({ sql: "select $2", params: [1] }, String), /no value for \$2/);
});
