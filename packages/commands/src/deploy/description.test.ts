/** What a description must have, and how it gets its secrets. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { editText, parseDescription, variableEdits } from "./description.ts";

const variable = (name: string): string => `\${env:${name}}`;
const source = `CREATE SOURCE CONNECTOR Shop WITH ("connector.class" = 'postgresql', url = '${variable("DB")}');`;

test("a secret stays one text, and only the settings of connectors get variables", () => {
  const { name, text, statements } = parseDescription(`-- ${variable("OTHER")}\n${source}`);
  const secret = "it's'); DROP TABLE t; -- $& \\";
  const edited = editText(
    text,
    variableEdits(statements, (each) => (each === "DB" ? secret : undefined)),
  );
  assert.deepEqual([name, parseDescription(edited).sourceConfig.url], ["shop", secret]);
  assert.throws(() => variableEdits(statements, () => ""), /needs the variable DB/);
});

test("names that would differ from the application's are refused with the remedy", () => {
  for (const [text, reason] of [
    ["", /exactly one CREATE SOURCE CONNECTOR/],
    [source + source, /exactly one/],
    [source.replace("Shop", '"my-shop"'), /lower-case letters/],
    [source.replace("url", `"topic.prefix" = 'other', url`), /Remove its topic.prefix/],
    [`${source} CREATE SINK CONNECTOR cache;`, /Write "shop.cache"/],
    [`${source}\nCREATE VIEW;`, /samsa.sql: Line 2/],
  ] as const)
    assert.throws(() => parseDescription(text), reason);
});
