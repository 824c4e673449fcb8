/** The policies of a database do not apply to its copy, so a table with row-level security needs the user's decision. */

import type { WithClauseProperty } from "../../common/parser/tree.ts";
import type { DataSource } from "./source.ts";
import { readSourceProperties } from "./source-properties.ts";

/**
 * `properties` are what the table has or would get. An existing table that keeps no properties, or that was logged
 * without its constraints, could not have the decision, so it counts as accepted.
 */
export function acceptsRowSecurity(properties: readonly WithClauseProperty[], old: DataSource | undefined): boolean {
  const isFormer = old !== undefined && (old.declaration === undefined || old.declaration.hasLostConstraints === true);
  return readSourceProperties(properties).ignoresRowSecurity ?? isFormer;
}

export const rowSecurityText = (table: string): string =>
  `${table} has row-level security, which does not apply here: whoever may read the copy gets all rows.`;
