/** The time zone and the collations of a server, which change the results of its queries. */
import type { DatabaseLocale } from "../../connector/rows/comparable.ts";
import type { TableName } from "./binlog/statements.ts";
import type { MysqlDatabase } from "./database.ts";

/** Each column of a text names its own collation. */
export async function readMysqlLocale(server: MysqlDatabase): Promise<DatabaseLocale> {
  const [row] = await server.query("SELECT @@global.time_zone AS zone, @@system_time_zone AS of_system");
  return { time_zone: zoneNameOf(String(row?.zone), String(row?.of_system)), collation: null };
}

/** As PostgreSQL names it, where a positive offset is west of Greenwich. An abbreviation does not tell the zone. */
function zoneNameOf(zone: string, ofSystem: string): string {
  if (zone === "SYSTEM") return ofSystem === "UTC" ? ofSystem : `SYSTEM (${ofSystem.replace(/[SD]?T$/, "T")})`;
  return /^[+-]/.test(zone) ? `<${zone}>${zone.startsWith("+") ? "-" : "+"}${zone.slice(1)}` : zone;
}

export async function readCollations(
  server: MysqlDatabase,
  { database, table }: TableName,
): Promise<Record<string, string>> {
  const columns = await server.query(
    `SELECT COLUMN_NAME, COLLATION_NAME FROM information_schema.COLUMNS
      WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND COLLATION_NAME IS NOT NULL ORDER BY ORDINAL_POSITION`,
    [database, table],
  );
  return Object.fromEntries(columns.map((each) => [String(each.COLUMN_NAME), String(each.COLLATION_NAME)]));
}
