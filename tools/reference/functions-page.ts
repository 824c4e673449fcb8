/** The reference of SQL's built-in functions. */
import { realClock } from "../../packages/env/src/real/clock.ts";
import { realRandom } from "../../packages/env/src/real/random.ts";
import { builtInFunctions } from "../../packages/sql/src/language/functions/built-in.ts";
import type { SqlFunction } from "../../packages/sql/src/language/functions/sql-function.ts";
import { code, description, page, table } from "./markdown.ts";

const sections: Readonly<Record<SqlFunction["kind"], string>> = {
  scalar: "## Scalar functions\n\nThey return a value for each row.",
  aggregate: "## Aggregate functions\n\nThey return a value for each group of `GROUP BY`.",
  table: "## Table functions\n\nThey turn one row into several.",
};

function signatureOf({ parameters, result }: SqlFunction): string {
  return code(`(${parameters.join(", ")})${typeof result === "string" ? ` → ${result}` : ""}`);
}

/** Overloads with the same description share a row. */
function rowsOf([name, overloads]: [string, SqlFunction[]]): string[][] {
  const firstDescription = overloads.find((each) => each.description)?.description;
  return Array.from(
    Map.groupBy(overloads, (each) => each.description || firstDescription),
    ([text, alike]) => [code(name), alike.map(signatureOf).join("<br>"), description(name, text)],
  );
}

export function functionsPage(): string {
  const functions = builtInFunctions({ clock: realClock, random: realRandom }).toSorted((one, other) =>
    one.name.localeCompare(other.name, "en"),
  );
  return page("SQL functions of ksqlDB's dialect", [
    "A single capital letter stands for any type, `...` for any number of arguments, `(T) => R` for a lambda, and `UNIT` for a word such as `DAYS`. Where no result is shown, its type depends on the arguments. See also [the syntax](sql-ksqldb.md), [PostgreSQL's functions](sql-queries.md#functions), and [your own functions](../develop/sql-programs.md).",
    ...Object.entries(sections).flatMap(([kind, heading]) => {
      const byName = Map.groupBy(
        functions.filter((each) => each.kind === kind),
        ({ name }) => name,
      );
      return [heading, table(["function", "types", "description"], [...byName].flatMap(rowsOf))];
    }),
  ]);
}
