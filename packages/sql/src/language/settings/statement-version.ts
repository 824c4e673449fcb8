/** The versions of statements, and the one that a session writes. */

import { dialectOf } from "./settings.ts";

/**
 * The version that determines the meaning of a statement. It never changes afterwards, because the query continues with
 * its state and its topic.
 *
 * - Version 1 compares keys by their raw bytes, and does not pass on the key format of rows without a key.
 * - Before version 3, queries write no header `samsa.types`, PARTITION BY NULL keeps the key format, and
 *   `ksql.persistence.wrap.single.values` applies only to JSON.
 * - Version 4 is the dialect `postgresql`. Only its sessions write it, because 0.9 cannot read it.
 *
 * Version 2 is that of 0.4. New statements get it with `samsa.compatibility=0.4`.
 */
export type SqlSemanticsVersion = 1 | 2 | 3 | 4;

export const defaultSqlSemanticsVersion: SqlSemanticsVersion = 3;
export const postgresqlVersion: SqlSemanticsVersion = 4;

/** Whether a statement, its context or its query has the dialect `postgresql`. */
export function isPostgresql({ version }: { readonly version?: SqlSemanticsVersion | undefined }): boolean {
  return version !== undefined && version >= postgresqlVersion;
}

/** The version of a session's statements. `older` is that of the other dialects. */
export function versionOfSession(
  properties: ReadonlyMap<string, string>,
  older: SqlSemanticsVersion = defaultSqlSemanticsVersion,
): SqlSemanticsVersion {
  return dialectOf(properties) === "postgresql" ? postgresqlVersion : older;
}

/** The options with which statements of that version are parsed. */
export function syntaxOf(of: Parameters<typeof isPostgresql>[0]): { readonly dialect?: string } {
  return isPostgresql(of) ? { dialect: "postgresql" } : {};
}
