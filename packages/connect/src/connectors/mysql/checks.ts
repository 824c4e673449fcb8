/** Finds what would keep rows or changes from the connector, before it is created. */
import type { SettingError } from "../../connector/index.ts";
import { fullName, readTables } from "./catalog.ts";
import type { Database } from "./database.ts";
import { addressOf, isTableCaptured, type MysqlSettings, takesSnapshots } from "./settings.ts";

/** The check has a time limit. The snapshot checks each table again. */
const checkedTablesMax = 200;

export async function validateSettings(server: Database, config: MysqlSettings): Promise<readonly SettingError[]> {
  const setting = config.url === undefined ? "database.hostname" : "url";
  const ofServer = (await serverErrors(server, config)).map((message) => ({ setting, message }));
  return [...ofServer, ...(await tableErrors(server, config))];
}

async function serverErrors(server: Database, config: MysqlSettings): Promise<readonly string[]> {
  if ((await server.variable("log_bin")) !== "ON")
    return ["The server writes no binlog. Start it with log_bin, binlog_format=ROW and binlog_row_metadata=FULL."];
  const errors: string[] = [];
  for (const [name, required] of [
    ["binlog_format", "ROW"],
    ["binlog_row_image", "FULL"],
    ["binlog_row_metadata", "FULL"],
  ] as const) {
    const value = await server.variable(name);
    if (value.toUpperCase() !== required)
      errors.push(
        `${name} is ${value}. SET GLOBAL ${name} = '${required}'; changes it, and the server's configuration file keeps it.`,
      );
  }
  if (config["snapshot.mode"] === "initial_only") return errors;
  const [replicating] = await server.query("SHOW GLOBAL STATUS LIKE 'Slaves_running'");
  if (Number(replicating?.Value) > 0 && (await server.variable("log_slave_updates")) !== "ON")
    errors.push("The server is a replica whose binlog lacks the replicated changes. Start it with log_slave_updates.");
  const grants = (await server.query("SHOW GRANTS")).flatMap((row) => Object.values(row));
  if (!grants.some((grant) => /(?:ALL PRIVILEGES|REPLICATION (?:SLAVE|REPLICA)(?:,.*)?) ON \*\.\*/.test(String(grant))))
    errors.push(`The user may not read the binlog. GRANT REPLICATION SLAVE ON *.* TO ${await userOf(server)};`);
  return errors;
}

async function tableErrors(server: Database, config: MysqlSettings): Promise<readonly SettingError[]> {
  const { database } = addressOf(config);
  const setting = config.url === undefined ? "database.user" : "url";
  const isRead = isTableCaptured(config);
  const tables = (await readTables(server)).filter((table) => isRead(table));
  const errors: SettingError[] = [];
  const user = await userOf(server);
  const denied = (name: string): SettingError => ({
    setting,
    message: `The user may not read ${name}. GRANT SELECT ON ${name} TO ${user};`,
  });
  if (takesSnapshots(config)) {
    for (const table of tables.slice(0, checkedTablesMax))
      if ((await server.access(table)) === "denied") errors.push(denied(fullName(table)));
  }
  if (tables.length > 0) return errors;
  // The catalog hides tables without privileges. The server checks privileges before it looks for a table.
  if ((await server.access({ database: database ?? "samsa_check", table: "samsa_check" })) === "denied") {
    if (!takesSnapshots(config)) return [];
    const hasList = config["table.include.list"].length + config["database.include.list"].length > 0;
    if (!hasList) return [denied(`${database ?? "*"}.*`)];
  }
  const databases = (await server.query("SHOW DATABASES")).map((row) => row.Database);
  if (database !== undefined && !databases.includes(database))
    return [{ setting, message: `The user sees no database ${database}. There are: ${databases.join(", ")}.` }];
  // The tables of a list may be created later. Until then the status says that there are none.
  return [];
}

async function userOf(server: Database): Promise<string> {
  const [row] = await server.query("SELECT CURRENT_USER() AS user");
  return String(row?.user).replace(/^(.*)@(.*)$/, "'$1'@'$2'");
}
