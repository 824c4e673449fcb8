/** Statements are split correctly in any notation, and keep their position. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { postgresqlDialect } from "@samsa/sql/dialects";
import { SqlStatementSplitter } from "./statement-reader.ts";

const textsOf = (...lines: string[]): string[] => {
  const reader = new SqlStatementSplitter();
  return [...lines.flatMap((line) => [...reader.add(`${line}\n`)]), ...reader.end()].map(({ text }) => text);
};

test("a semicolon in a string, a quoted name or a comment does not end a SQL statement", () => {
  assert.deepEqual(
    textsOf("SELECT 'a;b', 'it''s;', `c;d`, \";\" -- no; end", "/* nor; here", ";*/ FROM x; SHOW", "STREAMS"),
    ["SELECT 'a;b', 'it''s;', `c;d`, \";\" -- no; end\n/* nor; here\n;*/ FROM x;", "SHOW\nSTREAMS"],
  );
  assert.deepEqual(textsOf("SELECT '", ";", "';"), ["SELECT '\n;\n';"]);
  assert.deepEqual(textsOf(";;", "-- only a remark;", " /* and another; */ ;"), []);
});

test("StatementReader reports whether a statement is still incomplete", () => {
  const reader = new SqlStatementSplitter();
  const isInsideAfter = (line: string) => {
    Array.from(reader.add(`${line}\n`));
    return reader.isInside;
  };
  assert.deepEqual(["-- a", "SELECT", "1; -- b", "/* c", "*/"].map(isInsideAfter), [false, true, false, true, false]);
});

test("StatementReader pads each statement to its original line and column in the script", () => {
  const script = "-- first\nA;  B\n;\n\n  C; D";
  const reader = new SqlStatementSplitter();
  const statements = [...reader.add(`${script}\n`), ...reader.end()];
  assert.equal(statements.length, 4);
  for (const { text, margin } of statements) {
    const lines = (margin + text[0]).split("\n");
    const column = lines.at(-1)?.length ?? 0;
    assert.equal(script.split("\n")[lines.length - 1]?.[column - 1], text[0], text);
  }
});

test("a carriage return ends a comment and a line, and is kept in a string", () => {
  assert.deepEqual(
    Array.from(new SqlStatementSplitter().add("-- orders\rSHOW -- all;\rSTREAMS;\r\n-- b\rSELECT '\r';\r\n")),
    [
      { text: "SHOW -- all;\rSTREAMS;", margin: "\n" },
      { text: "SELECT '\r';", margin: "\n\n\n\n" },
    ],
  );
});

test("in PostgreSQL's dialect, dollar quotes, escapes and nested comments hide a semicolon, and a backslash command ends with its line", () => {
  const texts = ["DO $a$ x;\n$$; $a$;", "\\d it's", "SELECT E'''\\';', date'\\', a$b$;", "SELECT /* a /* b */\n; */ 1"];
  const reader = new SqlStatementSplitter(() => postgresqlDialect);
  const found = texts
    .join("\n")
    .split("\n")
    .flatMap((line) => [...reader.add(`${line}\n`)]);
  assert.deepEqual(
    [...found, ...reader.end()].map(({ text }) => text),
    texts,
  );
  assert.throws(() => [...reader.split("/* files/*.sql */ SELECT 1;")], /not closed/);
});
