/**
 * After a new or renamed column, Samsa 0.13 wrote a table's rows again only for the readers that it knew of. It noted
 * the skipped snapshot with the table's stored columns. A survey does not store these notes again, so it asks only once.
 */

/** Takes what a source of PostgreSQL, MySQL or MariaDB has stored about a table's columns. */
export const hasSkippedSnapshot = (stored: object | undefined): boolean =>
  stored !== undefined && ("hasRowsWithFormerNames" in stored || "nullColumns" in stored);
