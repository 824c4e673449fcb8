/** SQL over streams, compatible with ksqlDB. */

export { settingNameError } from "./catalogue/settings.ts";
export { createFunctionRegistry } from "./expressions/calls/registry.ts";
export { isSqlFunction, type SqlFunction } from "./functions/sql-function.ts";
export { printStatement } from "./parser/print-statement.ts";
export { parseStatements } from "./parser/read-statements.ts";
export { SqlError } from "./parser/sql-error.ts";
export { isQueryStatement, type Statement } from "./parser/statement.ts";
export type { QueryForwarder } from "./queries/pull/forward-query.ts";
export type { ConnectRequestSender } from "./service/connect-api.ts";
export type {
  PrintResult,
  QueryResult,
  ResultRow,
  RowInserter,
  Session,
  SqlEngine,
  StatementChange,
  StatementChangeListener,
} from "./service/engine.ts";
export type { CommandStatusEntity, Entity } from "./service/entities.ts";
export { openSqlService } from "./service/open-service.ts";
export type { SqlService } from "./service/sql-service.ts";
export { StatementFailed } from "./service/statement-failed.ts";
export { terminateCluster } from "./service/terminate-cluster.ts";
export { runSqlTest, type SqlTestOutcome } from "./testing/run-test.ts";
export { parseSqlTestFile } from "./testing/test-file.ts";
export type { AclLoader, StatementAuthor, TopicAccess, TopicAccessAuthorizer } from "./users/user.ts";
export { rowToJson } from "./values/json-text.ts";
export { formatSqlType, type SqlType } from "./values/sql-type.ts";
