/** The connector `postgresql`: rows of a PostgreSQL database and all their changes, in Debezium's envelope. */
import { type ConnectorContext, type SourceContext, source } from "../../connector/index.ts";
import { topicName } from "../debezium/envelope-schema.ts";
import { planTruncate, snapshotRequestProblem } from "../debezium/requested-snapshots.ts";
import { keyColumns } from "../debezium/table-names.ts";
import { listColumns, listTables, tableText } from "./catalog/table-catalog.ts";
import { validateSettings } from "./checks.ts";
import { type Address, withCertificates } from "./connections/address.ts";
import { Database } from "./connections/database.ts";
import { PostgresSourceRun } from "./reading/database-reading.ts";
import { cleanUp } from "./replication/clean-up.ts";
import { addressOf, isTableCaptured, settingDefinitions, settingRules, topicPrefix } from "./settings.ts";
import { missingReadPrivilegeMessage } from "./table-problems.ts";

const addressIn = (context: ConnectorContext<typeof settingDefinitions>): Promise<Address> =>
  withCertificates(addressOf(context.config), context);

export const postgresqlSource = (version: string) =>
  source({
    config: settingDefinitions,
    rules: settingRules,
    doc: "Reads the rows of a PostgreSQL database, then all their changes.",
    async check(context) {
      await using database = await Database.open(await addressIn(context), context.name);
      return await validateSettings(database, context.config);
    },
    async *read(context: SourceContext<typeof settingDefinitions>) {
      const address = await addressIn(context);
      await using database = await Database.open(address, context.name);
      yield* new PostgresSourceRun(context, { database, address, version }).run();
    },
    async checkSnapshotRequest(context, request) {
      const { config } = context;
      const name = request.table;
      const address = await addressIn(context);
      await using database = await Database.open(address, context.name);
      const tables = (await listTables(database)).filter(isTableCaptured(config));
      const table = tables.find((each) => tableText(each) === name);
      const problem = snapshotRequestProblem(config["snapshot.mode"], name, tables.map(tableText));
      if (problem !== undefined || table === undefined) return { problem };
      const hasKey =
        keyColumns(config["message.key.columns"])(name) !== undefined ||
        (await listColumns(database, [table.id])).some((column) => column.isPrimaryKey || column.isInIdentityIndex);
      const topic = topicName(`${topicPrefix(config, context.name)}.${name}`);
      const warning = hasKey ? (await planTruncate(context, request, topic)).warning : undefined;
      return { problem: missingReadPrivilegeMessage(table, address.user), warning };
    },
    /** A slot that nobody reads would keep the database's log until its disk is full. */
    async remove(context) {
      await using database = await Database.open(await addressIn(context), context.name);
      await cleanUp(database, context);
    },
  });
