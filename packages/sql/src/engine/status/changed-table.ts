/**
 * Detects three changes of a database's table since its import:
 *
 * - The table has got another primary key than its declaration here has. Its new records would then merge rows, or
 *   match no row.
 * - The set of tables which inherit from the table has changed, as when a job creates a child table each month. A query
 *   of the parent would miss the new child's rows.
 * - The table has got row-level security. Its readers here would get the rows that the policies hide.
 *
 * `boundaries` has what the connectors currently report about their tables.
 */
import type { KeyColumn, SourceBoundaries } from "@samsa/client/internals";
import { memoize } from "../../common/memoize.ts";
import { statementNameOf } from "../../common/parser/names.ts";
import type { SqlType } from "../../common/values/sql-type.ts";
import { acceptsRowSecurity, rowSecurityText } from "../../language/sources/row-security.ts";
import { columnsWithRole, type DataSource } from "../../language/sources/source.ts";
import { isExactNumber } from "../catalogue/wider-types.ts";
import { haveSameNames } from "../records/row-reader.ts";

/** Returns the reason and its remedy as whole sentences. Fields are read by name, so another order is no change. */
export function changedKeyReasonOf(source: DataSource, boundaries: SourceBoundaries): string | undefined {
  const key = source.kind === "TABLE" && source.envelope ? boundaries.newKeyOf(source.topic) : undefined;
  if (key === undefined) return undefined;
  const declared = columnsWithRole(source, "key");
  const isRetyped = ([name, sqlType]: KeyColumn): boolean =>
    declared.some((each) => each.name.toUpperCase() === name.toUpperCase() && isOtherKind(each.type, sqlType));
  const fields = key.map(([name]) => ({ name }));
  if (haveSameNames(fields, declared) && !key.some(isRetyped)) return undefined;
  const name = statementNameOf(source);
  const columns = key.map((column) => (isRetyped(column) ? column.join(" ") : column[0]));
  return key.length === 0
    ? `The table ${name} has lost its primary key in the database. Give it one, and import it again.`
    : `The key of ${name} has changed to (${columns.join(", ")}) in the database. Import the table again.`;
}

/**
 * Whether the declared type cannot read the database's keys. A text reads any key, and a wider number has its own
 * check.
 */
function isOtherKind(declared: SqlType, sqlType: string): boolean {
  if (isExactNumber(declared)) return /^(uuid|text|varchar|char)/.test(sqlType);
  return declared.variant === "uuid" && /^(smallint|integer|bigint)$/.test(sqlType);
}

/** Returns the reason and its remedy as whole sentences. Undefined if nothing has changed, or nothing is known. */
export function changedDescendantsReasonOf(source: DataSource, boundaries: SourceBoundaries): string | undefined {
  const { inheritedBy: imported, topic } = source;
  const current = imported && boundaries.descendantsOf(topic);
  if (imported === undefined || current === undefined) return undefined;
  const added = current.find((each) => !imported.includes(each));
  const changed = added ?? imported.find((each) => !current.includes(each));
  if (changed === undefined) return undefined;
  return `The table of ${changed} ${added ? "now" : "no longer"} inherits from ${statementNameOf(source)} in the database. Import the tables again.`;
}

const isAccepted = memoize((source: DataSource) => acceptsRowSecurity(source.declaration?.properties ?? [], source));

/** Returns the reason and its remedy as whole sentences. `source` must be the current declaration, which has the decision. */
export function rowSecurityReasonOf(source: DataSource, boundaries: SourceBoundaries): string | undefined {
  if (!boundaries.hasRowSecurity(source.topic) || isAccepted(source)) return undefined;
  const name = statementNameOf(source);
  return `${rowSecurityText(name)} To accept that, import it again with OPTIONS (ignore_row_security '…') and its name in the database, or add IGNORE_ROW_SECURITY = true to its CREATE OR REPLACE. Otherwise DROP ${source.kind} ${name}.`;
}
