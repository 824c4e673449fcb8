/** Runs ksqlDB's test files. It is loaded only when needed, because it imports the whole package `sql`. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { createRealWorld, decodeTextLeniently, silentLogger } from "@samsa/env";
import { createFunctionRegistry, parseSqlTestFile, runSqlTest, SqlError, type SqlTestOutcome } from "@samsa/sql";
import { resolveFromCallerDirectory } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { hasReplacedCharacters } from "../sql-prompt/statement-reader.ts";
import { loadCustomFunctions } from "./custom-functions.ts";

export interface SqlTestFileOutcome extends SqlTestOutcome {
  readonly file: string;
}

/** `functions`: a directory with user-defined functions. */
export async function runSqlTestFiles(
  paths: readonly string[],
  { functions: directory, dialect = "postgresql" }: { readonly functions?: string; readonly dialect?: string },
  done: (outcome: SqlTestFileOutcome) => void,
): Promise<SqlTestFileOutcome[]> {
  const files = paths.flatMap((path) => filesAt(resolveFromCallerDirectory(path)));
  if (files.length === 0) throw new StartError("No test files found; their names end with .sql.");
  const own = directory === undefined ? [] : await loadCustomFunctions(directory);
  const functions = createFunctionRegistry(createRealWorld({ logger: silentLogger }), own);
  const outcomes: SqlTestFileOutcome[] = [];
  for (const path of files) {
    const file = relative(resolveFromCallerDirectory("."), path);
    for (const test of testsOf(path, file)) {
      const outcome = { file, ...(await runSqlTest(test, functions, (script) => textOfScript(path, script), dialect)) };
      outcomes.push(outcome);
      done(outcome);
    }
  }
  return outcomes;
}

/** Paths of scripts are relative to the test file. */
function textOfScript(testFile: string, script: string): string {
  return textOf(resolve(dirname(testFile), script));
}

function textOf(path: string): string {
  const { text, isValid } = decodeTextLeniently(readFileSync(path));
  if (isValid || !hasReplacedCharacters(text)) return text;
  throw new StartError(`${path} has a character that is not UTF-8. Save the file as UTF-8.`);
}

function testsOf(path: string, file: string): ReturnType<typeof parseSqlTestFile> {
  try {
    const tests = parseSqlTestFile(textOf(path));
    if (tests.length > 0) return tests;
  } catch (error) {
    throw error instanceof SqlError ? new StartError(`${file}: ${error.message}`) : error;
  }
  throw new StartError(`${file} contains no test. A test starts with a line such as --@test: totals by city`);
}

/** In a directory only files with tests are run; the others are scripts that tests use. */
function filesAt(path: string): string[] {
  const found = statSync(path, { throwIfNoEntry: false });
  if (found === undefined) throw new StartError(`${path} does not exist.`);
  if (!found.isDirectory()) return [path];
  return readdirSync(path, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".sql"))
    .sort()
    .map((name) => join(path, name))
    .filter((file) => decodeTextLeniently(readFileSync(file)).text.includes("--@"));
}
