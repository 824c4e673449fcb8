/** Variables cannot expand a text without limit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { textLengthMax } from "../parser/limits.ts";
import { SqlError } from "../parser/sql-error.ts";
import { withVariables } from "./variables.ts";

test("a statement that would exceed the length limit is rejected before its variables are substituted", () => {
  const variables = new Map([["A", "a".repeat(textLengthMax / 4)]]);
  // biome-ignore lint/suspicious/noTemplateCurlyInString: that is how variables are written
  const [variable, text] = ["${a}", "${a}${b}"];
  assert.equal(withVariables(text, variables).length, textLengthMax / 4 + variable.length);
  assert.throws(() => withVariables(variable.repeat(1_000_000), variables), SqlError);
});

test("two dollar signs escape a SQL variable, whether it is defined or not", () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: that is how variables are written
  const [text, replaced, plain] = ["$${topic} ${topic} $$ $${b}", "${topic} w $$ ${b}", "${topic} ${topic} $$ ${b}"];
  assert.equal(withVariables(text, new Map([["TOPIC", "w"]])), replaced);
  assert.equal(withVariables(text, new Map()), plain);
});
