/** Finds what would keep rows or changes from the connector, before it is created. */

import type { SettingError, SnapshotRequest, SnapshotRequestCheck } from "../../connector/index.ts";
import type { TopicRoutingContext } from "../debezium/earlier-rows.ts";
import { sanitizeTopicName } from "../debezium/envelope-schema.ts";
import {
  excludableColumnsOf,
  requiredExclusionsOf,
  unmatchedExclusionErrors,
} from "../debezium/exclusions/unmatched-exclusions.ts";
import { planTruncateRecord, snapshotRequestProblem } from "../debezium/requested-snapshots.ts";
import { parseMessageKeyColumns } from "../debezium/table-names.ts";
import { unmatchedInclusionErrors } from "../debezium/unmatched-inclusions.ts";
import {
  fullTableName,
  readCatalogColumns,
  readCatalogTables,
  readColumnsOfTables,
  unloggedDatabaseProblems,
} from "./catalog.ts";
import type { MysqlDatabase } from "./database.ts";
import { findMysqlProvider } from "./providers.ts";
import {
  capturedTableFilter,
  ignoredStatementFilter,
  isSnapshotEnabled,
  type MysqlSettings,
  mysqlAddressOf,
  trustedEngineFilter,
} from "./settings.ts";

/** The check has a time limit. The snapshot checks each table again. */
const checkedTablesMax = 200;

export async function validateMysqlSettings(
  server: MysqlDatabase,
  config: MysqlSettings,
): Promise<readonly SettingError[]> {
  // They throw if an expression is invalid.
  ignoredStatementFilter(config);
  trustedEngineFilter(config);
  const setting = config.url === undefined ? "database.hostname" : "url";
  const ofServer = (await serverErrors(server, config)).map((message) => ({ setting, message }));
  return [...ofServer, ...(await tableErrors(server, config)), ...(await listErrors(server, config))];
}

async function listErrors(server: MysqlDatabase, config: MysqlSettings): Promise<SettingError[]> {
  const lists = ["database.exclude.list", "table.exclude.list", "column.exclude.list"] as const;
  const hasInclusions = config["database.include.list"].length + config["table.include.list"].length > 0;
  if (!hasInclusions && lists.every((setting) => requiredExclusionsOf(config, setting).length === 0)) return [];
  const tables = await readCatalogTables(server);
  const databases = (await server.query("SHOW DATABASES")).map((row) => String(row.Database));
  const customKeyOf = parseMessageKeyColumns(config["message.key.columns"]);
  const catalog = await readColumnsOfTables(server, config["column.exclude.list"].length === 0 ? [] : tables);
  const columns = [...catalog].flatMap(([table, own]) =>
    own.map(({ name, keyPosition }) => ({
      name: `${table}.${name}`,
      isKey: customKeyOf(table)?.includes(name) ?? keyPosition >= 0,
    })),
  );
  const ofTables = { form: "DATABASE.TABLE", names: tables.map(fullTableName) };
  return [
    ...unmatchedInclusionErrors(config, "database.include.list", { form: "DATABASE", names: databases }),
    ...unmatchedInclusionErrors(config, "table.include.list", ofTables),
    ...unmatchedExclusionErrors(config, "database.exclude.list", { form: "DATABASE", names: databases }),
    ...unmatchedExclusionErrors(config, "table.exclude.list", ofTables),
    ...unmatchedExclusionErrors(config, "column.exclude.list", excludableColumnsOf("DATABASE.TABLE.COLUMN", columns)),
  ];
}

export async function checkSnapshotRequest(
  server: MysqlDatabase,
  context: TopicRoutingContext & { readonly name: string; readonly config: MysqlSettings },
  request: Pick<SnapshotRequest, "table" | "truncate">,
): Promise<SnapshotRequestCheck> {
  const { config } = context;
  const name = request.table;
  const tables = (await readCatalogTables(server)).filter(capturedTableFilter(config));
  const table = tables.find((each) => fullTableName(each) === name);
  const problem = snapshotRequestProblem(config["snapshot.mode"], name, tables.map(fullTableName));
  if (problem !== undefined || table === undefined) return { problem };
  if ((await server.access(table)) === "denied") return { problem: deniedMessage(name, await server.user()) };
  if (await lacksLock(server, config, await server.grants())) return { problem: await server.missingLockMessage() };
  const hasKey =
    parseMessageKeyColumns(config["message.key.columns"])(name) !== undefined ||
    (await readCatalogColumns(server, table)).some(({ keyPosition }) => keyPosition >= 0);
  const topic = sanitizeTopicName(`${config["topic.prefix"] ?? context.name}.${name}`);
  return { warning: hasKey ? (await planTruncateRecord(context, request, topic)).warning : undefined };
}

const deniedMessage = (name: string, user: string): string =>
  `The user may not read ${name}. GRANT SELECT ON ${name} TO ${user};`;

async function lacksLock(server: MysqlDatabase, config: MysqlSettings, grants: string): Promise<boolean> {
  if (server.flavor === "mariadb" || config["snapshot.locking.mode"].toLowerCase() === "none") return false;
  return (
    !/RELOAD|FLUSH_TABLES|LOCK TABLES|ALL PRIVILEGES/.test(grants) && (await server.variable("gtid_mode")) !== "ON"
  );
}

async function serverErrors(server: MysqlDatabase, config: MysqlSettings): Promise<readonly string[]> {
  const provider = await findMysqlProvider(server);
  if ((await server.variable("log_bin")) !== "ON") return [`The server writes no binlog. ${provider.enableBinlog}`];
  const errors: string[] = [];
  const isMysql = server.flavor === "mysql";
  for (const [name, required] of [
    ["binlog_format", "ROW"],
    ["binlog_row_image", "FULL"],
    ["binlog_row_metadata", "FULL"],
    // MariaDB does not have it.
    ["binlog_row_value_options", ""],
  ] as const) {
    const value = await server.variable(name);
    if (value.toUpperCase() !== required)
      errors.push(`${name} is ${value}, but must be ${required}. ${provider.setVariable(name, required)}`);
  }
  const grants = await server.grants();
  if (isMysql) errors.push(...(await mysqlErrors(server, config, grants)));
  if (config["snapshot.mode"] === "initial_only") return errors;
  const [replicating] = await server.query("SHOW GLOBAL STATUS LIKE 'Slaves_running'");
  if (Number(replicating?.Value) > 0 && (await server.variable("log_slave_updates")) !== "ON")
    errors.push(
      "The server is a replica whose binlog lacks the replicated changes. Connect to the primary, or start it with log_slave_updates.",
    );
  if (!hasGlobalPrivilege(grants, "REPLICATION (?:SLAVE|REPLICA)"))
    errors.push(`The user may not read the binlog. GRANT REPLICATION SLAVE ON *.* TO ${await server.user()};`);
  return errors;
}

async function mysqlErrors(server: MysqlDatabase, config: MysqlSettings, grants: string): Promise<readonly string[]> {
  const errors: string[] = [];
  if (isSnapshotEnabled(config) && (await lacksLock(server, config, grants)))
    errors.push(await server.missingLockMessage());
  if (!hasGlobalPrivilege(grants, "(?:REPLICATION CLIENT|SUPER)"))
    return [
      ...errors,
      `The user may not read the binlog's position. GRANT REPLICATION CLIENT ON *.* TO ${await server.user()};`,
    ];
  if (config["snapshot.mode"] === "initial_only") return errors;
  // Both have other names before 8.0.26.
  const updates = (await server.variable("log_replica_updates")) || (await server.variable("log_slave_updates"));
  const channels = () => server.query("SHOW REPLICA STATUS").catch(() => server.query("SHOW SLAVE STATUS"));
  if (updates !== "ON" && (await channels()).length > 0)
    errors.push(
      "The server is a replica whose binlog lacks the replicated changes. Connect to the primary, or start it with log_replica_updates.",
    );
  const tables = (await readCatalogTables(server)).filter(capturedTableFilter(config));
  return [...errors, ...((await unloggedDatabaseProblems(server, tables)) ?? [])];
}

async function tableErrors(server: MysqlDatabase, config: MysqlSettings): Promise<readonly SettingError[]> {
  const { database } = mysqlAddressOf(config);
  const setting = config.url === undefined ? "database.user" : "url";
  const isRead = capturedTableFilter(config);
  const tables = (await readCatalogTables(server)).filter((table) => isRead(table));
  const errors: SettingError[] = [];
  const user = await server.user();
  const denied = (name: string): SettingError => ({ setting, message: deniedMessage(name, user) });
  if (isSnapshotEnabled(config)) {
    for (const [name, own] of Map.groupBy(tables.slice(0, checkedTablesMax), (table) => table.database))
      for (const table of (await server.mayReadDatabase(name)) ? [] : own)
        if ((await server.access(table)) === "denied") errors.push(denied(fullTableName(table)));
  }
  if (tables.length > 0) return errors;
  // The catalog hides tables without privileges.
  if (!(await server.mayReadDatabase(database ?? "samsa_check"))) {
    if (!isSnapshotEnabled(config)) return [];
    const hasList = config["table.include.list"].length + config["database.include.list"].length > 0;
    if (!hasList) return [denied(`${database ?? "*"}.*`)];
  }
  const databases = (await server.query("SHOW DATABASES")).map((row) => row.Database);
  if (database !== undefined && !databases.includes(database))
    return [
      {
        setting,
        message: `The database ${database} does not exist, or the user may not see it. Visible databases: ${databases.join(", ")}.`,
      },
    ];
  // The tables of a list may be created later. Until then the status reports that there are none.
  return [];
}

const hasGlobalPrivilege = (grants: string, privilege: string): boolean =>
  new RegExp(String.raw`(?:ALL PRIVILEGES|${privilege}(?:,.*)?) ON \*\.\*`).test(grants);
