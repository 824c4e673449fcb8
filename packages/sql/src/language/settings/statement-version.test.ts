/** Code asks for a trait of the dialect or a property of the version, and compares neither. */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isKnownVersion } from "./statement-version.ts";

const packages = join(import.meta.dirname, "../../../..");
const tables = ["sql/src/common/dialects.ts", "sql/src/language/settings/statement-version.ts"];

const operator = String.raw`\s(?:[=!]==|[<>]=?)\s+`;
const constant = "(?:postgresqlVersion|defaultSqlSemanticsVersion|postgresqlDialect|autoDialect)";
const comparison = new RegExp(
  [
    String.raw`\bversion(?: \?\? \d\))?${operator}\d|\d${operator}[\w.#]*\bversion\b`,
    String.raw`(?:includes|has|switch )\([\w.#]*\b(?:version|dialect)\)`,
    `${operator}${constant}|${constant}${operator}`,
    // The syntax tree has a type of that name.
    String.raw`(?<!\.type)${operator}"(?:postgresql|standard|auto)"`,
    String.raw`\b(?:dialect|dialect(?:Name)?Of\([^()]*\))${operator}(?!undefined)`,
    String.raw`\bisPostgresql\b`,
  ].join("|"),
);

test("only the two tables compare the version of a statement or the name of a dialect", () => {
  const files = globSync("*/src/**/*.{ts,tsx}", { cwd: packages })
    .map((file) => file.replaceAll("\\", "/"))
    .filter((file) => !/\.test\.|\/testing\//.test(file) && !tables.includes(file));
  const found = files.flatMap((file) => {
    const text = readFileSync(join(packages, file), "utf8");
    const isAboutSql = file.startsWith("sql/") || /@samsa\/sql\b|samsa\.sql\.dialect/.test(text);
    const match = isAboutSql ? comparison.exec(text) : null;
    return match === null ? [] : [`${file}: ${match[0].trim()}`];
  });
  assert.ok(files.includes("commands/src/sql-prompt/sql-session.ts"));
  assert.deepEqual(found, [], "Ask for a trait of the dialect or a property of the version instead.");
});

test("the search finds each form of a comparison, and accepts a trait", () => {
  for (const code of [
    "context.version > 2",
    "(options.version ?? 3) >= 3",
    "4 <= query.version",
    "[1, 2].includes(command.version)",
    "switch (query.version)",
    "version === postgresqlVersion",
    "reader.dialect !== autoDialect",
    'name.toLowerCase() === "postgresql"',
    "dialectOf(query) === other",
  ])
    assert.match(code, comparison);
  for (const code of ["dialectOf(context).hasSchemas", 'to.type === "postgresql"', "dialect === undefined"])
    assert.doesNotMatch(code, comparison);
});

test("a version that the table lacks is unknown, also if it is the text of a known one", () => {
  assert.deepEqual([0, 1, 4, 99, "4" as never].map(isKnownVersion), [false, true, true, false, false]);
});
