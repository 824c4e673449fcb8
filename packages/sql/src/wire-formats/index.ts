/** What a server needs for PostgreSQL's protocol. */

export { timeZoneOf } from "../settings/time-zone.ts";
export type { Row, SqlValue } from "../values/sql-value.ts";
export { driverTypeOf, isDriverArray, modifierOfType, oidOfType, typeOfOid } from "../values/type-oids.ts";
export { binaryFormatOf } from "./binary-format.ts";
export { splitAfterWord, splitStatements, wordsOf } from "./split-statements.ts";
export { textFormatOf, type ValueFormat } from "./text-format.ts";
