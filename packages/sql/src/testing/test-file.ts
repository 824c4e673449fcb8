/**
 * Parses ksqlDB's test files. Each test starts with a comment:
 *
 *     --@test: what it shows
 *     --@expected.error: …      The test ends with an error.
 *     --@expected.message: …    Its message has these words.
 */
import { findClosestName } from "../common/parser/nearest-name.ts";
import { SqlError } from "../common/parser/sql-error.ts";

export interface SqlTest {
  readonly name: string;
  /** The file up to the end of this test, with everything before it blanked out, so positions are those in the file. */
  readonly text: string;
  /** Undefined if the test must succeed. */
  readonly failure: ExpectedFailure | undefined;
}

export interface ExpectedFailure {
  /** The Java class of the error, which is ignored here. */
  readonly error: string | undefined;
  readonly message: string | undefined;
}

const names = ["test", "expected.error", "expected.message"];

/** Throws an SqlError if a directive is unknown, or comes before the first test. */
export function parseSqlTestFile(text: string): SqlTest[] {
  const tests: { name: string; start: number; directives: Map<string, string> }[] = [];
  for (const { index, groups } of text.matchAll(/^[ \t]*--@(?<name>[\w.]+)[ \t]*:(?<value>.*)$/gm)) {
    const { name = "", value = "" } = groups ?? {};
    if (!names.includes(name)) {
      const nearest = findClosestName(name, names);
      const hint = nearest === undefined ? `Expected one of ${names.join(", ")}` : `Did you mean ${nearest}?`;
      throw new SqlError(text, index, `unknown directive --@${name}. ${hint}`);
    }
    if (name === "test") tests.push({ name: value.trim(), start: index, directives: new Map() });
    else if (tests.length === 0) throw new SqlError(text, index, `--@${name} must come after a --@test`);
    else tests.at(-1)?.directives.set(name, value.trim());
  }
  return tests.map(({ name, start, directives }, index) => {
    const end = tests[index + 1]?.start ?? text.length;
    const error = directives.get("expected.error");
    const message = directives.get("expected.message");
    const before = text.slice(0, start).replaceAll(/[^\r\n]/g, " ");
    const failure = error === undefined && message === undefined ? undefined : { error, message };
    return { name, text: before + text.slice(start, end), failure };
  });
}
