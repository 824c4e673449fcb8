/** The policies, foreign keys and child tables that make a statement change other rows than those of its records. */
import type { TransactionSql } from "postgres";
import { formatTableName, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { TargetTableOptions } from "./target-columns.ts";

export interface TableRules {
  /** Row-level security lets UPDATE and DELETE succeed without changing anything. */
  readonly hasRowSecurity: boolean;
  /** Row-level security hides all rows from the user. */
  readonly isUnreadable: boolean;
  /** Whether the rows of child tables count as its own: those of partitions, and those that a trigger moves there. */
  readonly includesChildren: boolean;
}

export const rowSecurityWarning = (table: TableName): string =>
  `Row-level security keeps the sink from updating or deleting rows of ${formatTableName(table)}. Give the user policies for SELECT, UPDATE and DELETE, or BYPASSRLS, and reset the offsets.`;

export async function readTableRules(
  sql: TransactionSql,
  table: TableName,
  options: Pick<TargetTableOptions, "isAnyWritten">,
): Promise<TableRules> {
  // The bits 1 and 4 of tgtype stand for FOR EACH ROW and INSERT.
  const [found] = await sql.unsafe<(TableRules & { readonly mayMoveRows: boolean })[]>(
    `SELECT row_security_active(c.oid) AS "hasRowSecurity", relkind <> 'r' AS "includesChildren",
            row_security_active(c.oid) AND NOT EXISTS (
              SELECT FROM pg_policy, unnest(polroles) role WHERE polrelid = c.oid AND polpermissive
                 AND polcmd IN ('*', 'r') AND (role = 0 OR pg_has_role(role, 'USAGE'))) AS "isUnreadable",
            relkind = 'r' AND relhassubclass AND (relhasrules OR EXISTS (
              SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal AND tgtype & 5 = 5)) AS "mayMoveRows"
       FROM pg_class c WHERE c.oid = to_regclass($1)`,
    [quoteTableName(table)],
  );
  if (!found?.mayMoveRows) return found ?? { hasRowSecurity: false, isUnreadable: false, includesChildren: false };
  const children = await sql.unsafe<TableName[]>(
    `WITH RECURSIVE children (id) AS (
       SELECT inhrelid FROM pg_inherits WHERE inhparent = to_regclass($1)
       UNION SELECT inhrelid FROM pg_inherits JOIN children ON inhparent = id)
     SELECT nspname AS schema, relname AS table
       FROM children JOIN pg_class c ON c.oid = id JOIN pg_namespace n ON n.oid = relnamespace`,
    [quoteTableName(table)],
  );
  return { ...found, includesChildren: !(await options.isAnyWritten(sql, children)) };
}

export async function reportCascadingDeletions(
  sql: TransactionSql,
  table: TableName,
  report: (problem: string) => void,
): Promise<void> {
  const cascades = await sql.unsafe(
    `SELECT FROM pg_constraint WHERE confrelid = to_regclass($1) AND confdeltype IN ('c', 'n', 'd')
        AND current_setting('session_replication_role') <> 'replica'`,
    [quoteTableName(table)],
  );
  if (cascades.length === 0) return;
  report(
    `Deletions in ${formatTableName(table)} cascade to other tables, whose topics may be ahead. session.replication.role=replica prevents that.`,
  );
}
