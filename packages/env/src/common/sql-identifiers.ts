/** Quotes a name as PostgreSQL and standard SQL do. */
export const quoteIdentifier = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** Quotes a name as MySQL and ksqlDB do. */
export const backquoteIdentifier = (name: string): string => `\`${name.replaceAll("`", "``")}\``;
