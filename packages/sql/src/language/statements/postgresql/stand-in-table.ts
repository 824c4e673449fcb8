/** Prints a CREATE TABLE that replaces an imported table in a user's tests, for the command line. */
import { printColumnDefinition } from "../../../common/parser/columns.ts";
import { printAsWritten } from "../../../common/parser/names.ts";
import { readSourceProperties } from "../../sources/source-properties.ts";
import { parseStatements } from "../read-statements.ts";

/**
 * Takes the statement that DESCRIBE shows, and returns undefined for other tables. NOT NULL is left out, because an
 * import has no defaults, and a test would have to fill every column.
 */
export function printStandInTable(statement: string): string | undefined {
  // The queries of other dialects must not be parsed.
  if (!/\bENVELOPE = 'DEBEZIUM'/i.test(statement)) return undefined;
  const [create] = parseStatements(statement, { dialect: "postgresql" });
  if (create?.type !== "create source") return undefined;
  const columns = create.columns.map((column) => `  ${printColumnDefinition({ ...column, isNotNull: false })}`);
  // A live query refuses a table that is not stored.
  const properties = readSourceProperties(create.properties).isStored ? "" : " WITH (STORED = false)";
  return `CREATE TABLE ${printAsWritten(create.name)} (\n${columns.join(",\n")}\n)${properties};\n`;
}
