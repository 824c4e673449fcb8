/** What a server needs for PostgreSQL's protocol. */

export type { Row, SqlValue } from "../../common/values/sql-value.ts";
export { driverTypeOf, isDriverArray, modifierOfType, oidOfType, typeOfOid } from "../../common/values/type-oids.ts";
export { timeZoneOf } from "../../language/settings/time-zone.ts";
export { binaryFormatOf } from "./binary-format.ts";
export { splitAfterWord, splitStatements, wordsOf } from "./split-statements.ts";
export { textFormatOf, type ValueFormat } from "./text-format.ts";
