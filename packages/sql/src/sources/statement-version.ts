/**
 * The version that determines the meaning of a statement. It never changes afterwards, because the query continues with
 * its state and its topic.
 *
 * - Version 1 compares keys by their raw bytes, and does not pass on the key format of rows without a key.
 * - Before version 3, queries write no header `samsa.types`, PARTITION BY NULL keeps the key format, and
 *   `ksql.persistence.wrap.single.values` applies only to JSON.
 *
 * Version 2 is that of 0.4. New statements get it with `samsa.compatibility=0.4`.
 */
export type SqlSemanticsVersion = 1 | 2 | 3;

export const newestSqlSemanticsVersion: SqlSemanticsVersion = 3;
