/** SQL over streams, compatible with ksqlDB. */

export { settingNameError } from "./catalogue/settings.ts";
export { createFunctionRegistry } from "./expressions/calls/registry.ts";
export { isSqlFunction, type SqlFunction } from "./functions/sql-function.ts";
export { printStatement } from "./parser/print-statement.ts";
export { parseStatements } from "./parser/read-statements.ts";
export { SqlError } from "./parser/sql-error.ts";
export type { Statement } from "./parser/statement.ts";
export type { ForwardQuery } from "./queries/pull/forward-query.ts";
export type { SendToConnect } from "./service/connect-api.ts";
export type { Engine, Inserter, PrintResult, QueryResult, ResultRow, Session } from "./service/engine.ts";
export type { CurrentStatus, Entity } from "./service/entities.ts";
export { openService } from "./service/open-service.ts";
export type { SqlService } from "./service/sql-service.ts";
export { StatementFailed } from "./service/statement-failed.ts";
export { terminateCluster } from "./service/terminate-cluster.ts";
export { runTest, type TestOutcome } from "./testing/run-test.ts";
export { readTestFile } from "./testing/test-file.ts";
export type { AclLoader, Author, AuthorAuthorizer, TopicAccess } from "./users/user.ts";
export { rowJson } from "./values/json-text.ts";
export { type SqlType, typeText } from "./values/sql-type.ts";
