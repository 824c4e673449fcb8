/** The values of `samsa` in the source partitions that list the tables of a database source. */

export const knownTablesKind = "tables";
/** The worker copies the list at a reset of the offsets, so that the source can name the tables that were dropped. */
export const tablesBeforeResetKind = "tables before reset";
/** The tables whose snapshot replaces earlier records, with the ends of these. */
export const replacedTablesKind = "replaced tables";
