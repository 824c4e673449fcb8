/** The views, policies, foreign keys and child tables that make a statement change other rows than those of its records. */
import type { TransactionSql } from "postgres";
import { formatTableName, quoteTableName, type TableName } from "../postgresql/catalog/table-catalog.ts";
import type { TargetTableOptions } from "./target-columns.ts";

export interface TableRules {
  /** Row-level security lets UPDATE and DELETE succeed without changing anything. */
  readonly hasRowSecurity?: boolean;
  /** Row-level security hides all rows from the user. */
  readonly isUnreadable?: boolean;
  /** Whether the rows of child tables count as its own: those of partitions, and those that a trigger moves there. */
  readonly includesChildren?: boolean;
  /** A trigger or a rule may move new rows to child tables, which the primary key does not cover. */
  readonly mayMoveRows?: boolean;
  /** Statements may miss rows that the sink has written, because of a view, a policy, or a child that is left out. */
  readonly mayHideRows?: boolean;
  readonly isView?: boolean;
  readonly usesPostgresFdw?: boolean;
}

export const rowSecurityWarning = (table: TableName): string =>
  `Row-level security keeps the sink from updating or deleting rows of ${formatTableName(table)}. Give the user policies for SELECT, UPDATE and DELETE, or BYPASSRLS, and reset the offsets.`;

export async function readTableRules(
  sql: TransactionSql,
  table: TableName,
  options: Pick<TargetTableOptions, "isAnyWritten">,
): Promise<TableRules> {
  // The bits 1, 2 and 4 of tgtype stand for FOR EACH ROW, BEFORE and INSERT. TimescaleDB moves rows without a trigger,
  // to children with names such as _hyper_1_1_chunk. A table can get its first child during the batch.
  const [found] = await sql.unsafe<TableRules[]>(
    `SELECT row_security_active(c.oid) AS "hasRowSecurity", relkind = 'v' AS "isView",
            row_security_active(c.oid) AND shows_some IS NOT TRUE AS "isUnreadable",
            relkind = 'v' OR row_security_active(c.oid) AND shows_all IS NOT TRUE AS "mayHideRows",
            relkind <> 'r' OR NOT relhassubclass OR is_hypertable AS "includesChildren",
            relkind = 'f' AND EXISTS (
              SELECT FROM pg_foreign_table JOIN pg_foreign_server s ON s.oid = ftserver JOIN pg_foreign_data_wrapper w ON w.oid = srvfdw
               WHERE ftrelid = c.oid AND fdwhandler::regproc::text ~ 'postgres_fdw') AS "usesPostgresFdw",
            relkind = 'r' AND relhassubclass AND NOT is_hypertable AND (
              EXISTS (SELECT FROM pg_rewrite WHERE ev_class = c.oid AND ev_type = '3') OR EXISTS (
                SELECT FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid WHERE tgrelid = c.oid AND tgtype & 5 = 5
                   AND CASE tgtype & 2 WHEN 0 THEN prosrc ~* 'delete[[:space:]]+from'
                       ELSE prosrc !~* 'return[[:space:]]+new' OR prosrc ~* 'insert[[:space:]]+into|return[[:space:]]+null' END)) AS "mayMoveRows"
       FROM pg_class c, LATERAL (
         SELECT bool_or(polpermissive) AS shows_some, bool_or(polpermissive AND is_true) AND bool_and(polpermissive OR is_true) AS shows_all
           FROM pg_policy, unnest(polroles) role, LATERAL (SELECT pg_get_expr(polqual, polrelid) = 'true' IS TRUE AS is_true) q
          WHERE polrelid = c.oid AND polcmd IN ('*', 'r') AND (role = 0 OR pg_has_role(role, 'USAGE'))) policies,
         LATERAL (SELECT relhassubclass AND EXISTS (
           SELECT FROM pg_inherits JOIN pg_class chunk ON chunk.oid = inhrelid
            WHERE inhparent = c.oid AND chunk.relname ~ '_[0-9]+_chunk$') AS is_hypertable) chunks
      WHERE c.oid = to_regclass($1)`,
    [quoteTableName(table)],
  );
  if (!found?.mayMoveRows) return found ?? {};
  const children = await sql.unsafe<TableName[]>(
    `WITH RECURSIVE children (id) AS (
       SELECT inhrelid FROM pg_inherits WHERE inhparent = to_regclass($1)
       UNION SELECT inhrelid FROM pg_inherits JOIN children ON inhparent = id)
     SELECT nspname AS schema, relname AS table
       FROM children JOIN pg_class c ON c.oid = id JOIN pg_namespace n ON n.oid = relnamespace`,
    [quoteTableName(table)],
  );
  const hasOwnTopics = await options.isAnyWritten(sql, children);
  return { ...found, includesChildren: !hasOwnTopics, mayHideRows: found.mayHideRows || hasOwnTopics };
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
