/** Tables, materialized views and live queries in PostgreSQL's SQL, and ksqlDB's language over streams. */

export { SqlError } from "./common/parser/sql-error.ts";
export { sqlStateOf } from "./common/parser/sql-state.ts";
export { violationOf } from "./common/parser/violations.ts";
export { rowToJson } from "./common/values/json-text.ts";
export { plainType } from "./common/values/plain-types.ts";
export { formatSqlType, type SqlType } from "./common/values/sql-type.ts";
export type { AclLoader, TopicAccess, TopicAccessAuthorizer } from "./engine/users/user.ts";
export { createFunctionRegistry } from "./language/expressions/calls/registry.ts";
export { isSqlFunction, type SqlFunction } from "./language/functions/sql-function.ts";
export { durationSettingMs, postgresqlSettingOf } from "./language/settings/postgresql-settings.ts";
export { settingNameError } from "./language/settings/settings.ts";
export type { StatementAuthor } from "./language/sources/source.ts";
export { printStatement } from "./language/statements/print-statement.ts";
export { parseStatements, parseStatementsInSlices } from "./language/statements/read-statements.ts";
export { isQueryStatement, type Statement } from "./language/statements/statement.ts";
export type { QueryForwarder } from "./serving/reads/pull/forward-query.ts";
export type { ResultRow } from "./serving/reads/result-row.ts";
export type { AppliedChange, ApplyEvent } from "./serving/service/apply/changes.ts";
export type {
  CopyDescription,
  PreparedStatement,
  PrintResult,
  QueryResult,
  RowInserter,
  Session,
  SqlEngine,
  StatementChange,
  StatementChangeListener,
  StatementRun,
  StatementRunOptions,
} from "./serving/service/engine.ts";
export type { CommandStatusEntity, Entity } from "./serving/service/entities.ts";
export { openSqlService } from "./serving/service/open-service.ts";
export { ChangedColumnsError } from "./serving/service/sessions/changed-columns.ts";
export { changeSetting } from "./serving/service/sessions/session-settings.ts";
export { endSession, failTransaction, transactionStatusOf } from "./serving/service/sessions/session-state.ts";
export type { SqlService } from "./serving/service/sql-service.ts";
export { StatementFailed } from "./serving/service/statement-failed.ts";
export type { ConnectRequestSender } from "./serving/service/statements/connect-api.ts";
export { terminateCluster } from "./serving/service/statements/terminate-cluster.ts";
export { runSqlTest, type SqlTestOutcome } from "./testing/run-test.ts";
export { parseSqlTestFile } from "./testing/test-file.ts";
