/** Amazon RDS and Aurora are configured by parameter groups and procedures. */
import type { MysqlDatabase } from "./database.ts";

export const isAmazonRds = async (server: MysqlDatabase): Promise<boolean> =>
  (await server.variable("basedir")).startsWith("/rdsdbbin/");

export const rdsRetentionWarning =
  "RDS deletes the binlog as soon as possible, so a long snapshot or an outage loses changes. Run: CALL mysql.rds_set_configuration('binlog retention hours', 168);";

/** False if the user may not read the setting. */
export async function lacksRdsRetention(server: MysqlDatabase): Promise<boolean> {
  if (!(await isAmazonRds(server))) return false;
  const query = "SELECT value FROM mysql.rds_configuration WHERE name = 'binlog retention hours'";
  return (await server.query(query).catch(() => [])).some(({ value }) => value === null);
}
