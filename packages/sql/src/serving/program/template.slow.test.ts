/** Values in a template are always literals, never SQL. */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import { printStatement } from "../../language/statements/print-statement.ts";
import { parseStatements } from "../../language/statements/read-statements.ts";
import { type Parameter, parseSqlTemplate } from "../../language/statements/template.ts";

function written(pieces: TemplateStringsArray, ...values: Parameter[]): string {
  return parseSqlTemplate(pieces, values).statements.map(printStatement).join("; ");
}

test("the SQL template converts each type of parameter to a literal", () => {
  assert.equal(written`SELECT a FROM b WHERE c = ${"it's"}`, "SELECT A FROM B WHERE C = 'it''s'");
  assert.equal(
    written`SELECT a FROM b WHERE c = ${9007199254740993n} OR d = ${-1.5}`,
    "SELECT A FROM B WHERE C = 9007199254740993 OR D = -1.5",
  );
  assert.equal(written`SELECT ${null}, ${true}, ${[1, 2]} FROM b`, "SELECT NULL, TRUE, ARRAY[1, 2] FROM B");
  assert.equal(written`SELECT a FROM b WHERE c IN (${["x", "y"]})`, "SELECT A FROM B WHERE C IN ('x', 'y')");
  assert.equal(written`SELECT ${Buffer.from("ab")} FROM b`, "SELECT TO_BYTES('YWI=', 'base64') FROM B");
  assert.equal(written`SELECT ${new Date(0)} FROM b`, "SELECT '1970-01-01T00:00:00.000Z' FROM B");
});

test("a string parameter of the SQL template is always one literal, so it cannot inject SQL", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: "binary" }), (value) => {
      const [statement] = parseStatements(written`SELECT a FROM b WHERE c = ${value}`);
      assert(statement?.type === "select" && statement.where?.type === "infix");
      const { right } = statement.where;
      assert(right.type === "text" && right.value === value);
    }),
  );
});

test("the SQL template rejects a parameter in quotes, in a comment or of an unsupported type", () => {
  assert.throws(
    () => written`SELECT a FROM b WHERE c = '${"x"}'`,
    /column 28: a template parameter must not be inside quotes/,
  );
  assert.throws(
    () => written`SELECT a FROM b -- ${"x\n; DROP STREAM b"}`,
    /a template parameter must not be inside a comment/,
  );
  assert.throws(
    () => written`SELECT a FROM b WHERE c = ${Number.NaN}`,
    /\$1 is NaN, which cannot be converted to a SQL literal/,
  );
  assert.throws(() => written`SELECT a FROM b WHERE c = ${{} as string}`, /\$1 is an object/);
});
