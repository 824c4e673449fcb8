/** Tables, materialized views and live queries in PostgreSQL's SQL, and ksqlDB's language over streams. */

export { createFunctionRegistry } from "./expressions/calls/registry.ts";
export { isSqlFunction, type SqlFunction } from "./functions/sql-function.ts";
export { SqlError } from "./parser/sql-error.ts";
export { sqlStateOf } from "./parser/sql-state.ts";
export type { QueryForwarder } from "./reads/pull/forward-query.ts";
export type { AppliedChange, ApplyEvent } from "./service/apply/changes.ts";
export type {
  CopyDescription,
  PreparedStatement,
  PrintResult,
  QueryResult,
  ResultRow,
  RowInserter,
  Session,
  SqlEngine,
  StatementChange,
  StatementChangeListener,
  StatementRun,
  StatementRunOptions,
} from "./service/engine.ts";
export type { CommandStatusEntity, Entity } from "./service/entities.ts";
export { openSqlService } from "./service/open-service.ts";
export { ChangedColumnsError } from "./service/sessions/changed-columns.ts";
export { changeSetting } from "./service/sessions/session-settings.ts";
export { endSession, failTransaction, transactionStatusOf } from "./service/sessions/session-state.ts";
export type { SqlService } from "./service/sql-service.ts";
export { StatementFailed } from "./service/statement-failed.ts";
export type { ConnectRequestSender } from "./service/statements/connect-api.ts";
export { terminateCluster } from "./service/statements/terminate-cluster.ts";
export { durationSettingMs, postgresqlSettingOf } from "./settings/postgresql-settings.ts";
export { settingNameError } from "./settings/settings.ts";
export { printStatement } from "./statements/print-statement.ts";
export { parseStatements, parseStatementsInSlices } from "./statements/read-statements.ts";
export { isQueryStatement, type Statement } from "./statements/statement.ts";
export { runSqlTest, type SqlTestOutcome } from "./testing/run-test.ts";
export { parseSqlTestFile } from "./testing/test-file.ts";
export type { AclLoader, StatementAuthor, TopicAccess, TopicAccessAuthorizer } from "./users/user.ts";
export { rowToJson } from "./values/json-text.ts";
export { plainType } from "./values/plain-types.ts";
export { formatSqlType, type SqlType } from "./values/sql-type.ts";
