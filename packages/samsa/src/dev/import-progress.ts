/** The progress of the first import, which takes many seconds in a database with hundreds of tables. */
import { getJsonField, postgresqlSession, SqlRestClient } from "@samsa/commands/sql-service";

/** Returns undefined before the first table. */
export async function describeImportProgress(sqlAddress: string, signal: AbortSignal): Promise<string | undefined> {
  const [listed] = await new SqlRestClient(sqlAddress).execute("SHOW TABLES;", postgresqlSession, signal);
  const tables = getJsonField(listed, "tables");
  const count = Array.isArray(tables) ? tables.length : 0;
  return count === 0 ? undefined : `${count === 1 ? "1 table is" : `${count} tables are`} imported into SQL`;
}
