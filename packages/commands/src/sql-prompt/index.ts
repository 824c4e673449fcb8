/** SQL servers, for other programs than the command line. */
export { sqlKeywords } from "./completion.ts";
export { typeText } from "./results/description.ts";
export { textOfResult } from "./results/entity.ts";
export { columnsOf, refuseError, rowIn } from "./results/rows.ts";
export { sendServerRequest } from "./server-request.ts";
export { fieldOf, SqlService } from "./sql-service.ts";
export { StatementReader } from "./statement-reader.ts";
