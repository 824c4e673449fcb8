/** SQL servers, for other programs than the command line. */

export type { SourcesEntity } from "@samsa/sql/entities";
export { defaultSpelling, printIdentifier, printTextLiteral } from "@samsa/sql/names";
export { sqlKeywords } from "./completion.ts";
export { formatSqlType } from "./results/description.ts";
export { formatKsqlEntityOrJson } from "./results/entity.ts";
export { parseQueryStreamRow, parseResultColumns, throwIfQueryStreamError } from "./results/rows.ts";
export { sendServerRequest } from "./server-request.ts";
export { getJsonField, postgresqlSession, SqlRestClient } from "./sql-service.ts";
export { SqlStatementSplitter } from "./statement-reader.ts";
