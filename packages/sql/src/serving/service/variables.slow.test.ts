/** Variables cannot expand a text without limit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sqlTextLengthMax } from "../../common/parser/limits.ts";
import { SqlError } from "../../common/parser/sql-error.ts";
import { substituteVariables } from "./variables.ts";

test("a statement that would exceed the length limit is rejected before its variables are substituted", () => {
  const variables = new Map([["A", "a".repeat(sqlTextLengthMax / 4)]]);
  // biome-ignore lint/suspicious/noTemplateCurlyInString: that is how variables are written
  const [variable, text] = ["${a}", "${a}${b}"];
  assert.equal(substituteVariables(text, variables).length, sqlTextLengthMax / 4 + variable.length);
  assert.throws(() => substituteVariables(variable.repeat(1_000_000), variables), SqlError);
});

test("two dollar signs escape a SQL variable, whether it is defined or not", () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: that is how variables are written
  const [text, replaced, plain] = ["$${topic} ${topic} $$ $${b}", "${topic} w $$ ${b}", "${topic} ${topic} $$ ${b}"];
  assert.equal(substituteVariables(text, new Map([["TOPIC", "w"]])), replaced);
  assert.equal(substituteVariables(text, new Map()), plain);
});
