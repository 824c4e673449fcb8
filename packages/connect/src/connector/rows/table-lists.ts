/** The values of `samsa` in the source partitions that list the tables of a database source. */

export const knownTablesKind = "tables";
/** The worker copies the list at a reset of the offsets, so that the source can name the tables that were dropped. */
export const tablesBeforeResetKind = "tables before reset";
/** The tables whose snapshot replaces earlier records, with the ends of these. */
export const replacedTablesKind = "replaced tables";

/** A copy of the position that a deleted source has left to the new one with its name. */
export const inheritedPositionKind = "inherited position";

/** The names that excluded columns and tables have had. */
export const excludedColumnsKind = "excluded columns";
export const excludedTableIdsKind = "excluded table ids";
/** The tables whose earlier records have columns that are now excluded. */
export const withdrawnColumnsKind = "withdrawn columns";

/** These lists outlast a reset of the offsets, whose snapshot would otherwise copy a renamed secret. */
export const isExclusionList = (kind: unknown): boolean =>
  kind === excludedColumnsKind || kind === excludedTableIdsKind || kind === withdrawnColumnsKind;
