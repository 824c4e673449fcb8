/** The connector `postgresql`: rows of a PostgreSQL database and all their changes, in Debezium's envelope. */

import type { ConnectorContext, SourceContext } from "../../connector/index.ts";
import { databaseSource } from "../../connector/rows/comparable.ts";
import { announceBoundaries } from "../debezium/announce-boundaries.ts";
import { sanitizeTopicName } from "../debezium/envelope-schema.ts";
import { readAgainIfPositionLost } from "../debezium/lost-position.ts";
import { planTruncateRecord, snapshotRequestProblem } from "../debezium/requested-snapshots.ts";
import { parseMessageKeyColumns } from "../debezium/table-names.ts";
import { formatTableName, listColumns, listTables } from "./catalog/table-catalog.ts";
import { validatePostgresSettings } from "./checks.ts";
import { withColumnGrants } from "./column-grants.ts";
import { openPostgresTables } from "./compared-tables.ts";
import { type PostgresAddress, withCertificates } from "./connections/address.ts";
import { findReplicationProxyProblem } from "./connections/replication-connection.ts";
import { openSourceSession } from "./connections/source-session.ts";
import { PostgresSourceRun } from "./reading/source-run.ts";
import { describeSlot, dropSlotAndPublication } from "./replication/clean-up.ts";
import { Publication } from "./replication/publication.ts";
import { withServerAdvice } from "./server-checks.ts";
import {
  capturedTableFilter,
  postgresAddressOf,
  postgresSettingDefinitions,
  postgresSettingRules,
  topicPrefixOf,
} from "./settings.ts";
import { missingReadPrivilegeProblem } from "./table-problems.ts";

const unknownDatabase = "3D000";

const addressIn = (context: ConnectorContext<typeof postgresSettingDefinitions>): Promise<PostgresAddress> =>
  withCertificates(postgresAddressOf(context.config), context);

type ReadContext = SourceContext<typeof postgresSettingDefinitions>;

/** A temporary slot is lost at each stop. */
const withImpliedSettings = (context: ReadContext): ReadContext =>
  context.config["slot.temporary"]
    ? { ...context, config: { ...context.config, "snapshot.on.lost.position": true, "slot.drop.on.stop": false } }
    : context;

export const postgresqlSource = (version: string) =>
  databaseSource({
    config: postgresSettingDefinitions,
    rules: postgresSettingRules,
    doc: "Reads the rows of a PostgreSQL database, then all their changes.",
    async check(context) {
      const address = await addressIn(context);
      await using database = await openSourceSession(address, context.name);
      return await validatePostgresSettings(database, context.config, (remedy) =>
        findReplicationProxyProblem(address, context.name, remedy),
      );
    },
    read: (given: ReadContext) =>
      readAgainIfPositionLost(withImpliedSettings(given), async function* (context) {
        await announceBoundaries(context);
        const address = await addressIn(context);
        await using database = await openSourceSession(address, context.name, context.clock);
        try {
          yield* new PostgresSourceRun(context, { database, address, version }).run();
        } catch (error) {
          throw await withServerAdvice(error, database);
        }
      }),
    openTables: async (context) => openPostgresTables(context, await addressIn(context), version),
    async checkSnapshotRequest(context, request) {
      const { config } = context;
      const name = request.table;
      const address = await addressIn(context);
      await using database = await openSourceSession(address, context.name);
      const tables = (await listTables(database)).filter(capturedTableFilter(config));
      const table = tables.find((each) => formatTableName(each) === name);
      const problem = snapshotRequestProblem(config["snapshot.mode"], name, tables.map(formatTableName));
      if (problem !== undefined || table === undefined) return { problem };
      const hasKey =
        parseMessageKeyColumns(config["message.key.columns"])(name) !== undefined ||
        (await listColumns(database, [table.id])).some((column) => column.isPrimaryKey || column.isInIdentityIndex);
      const topic = sanitizeTopicName(`${topicPrefixOf(config, context.name)}.${name}`);
      const warning = hasKey ? (await planTruncateRecord(context, request, topic)).warning : undefined;
      const publication = await new Publication(database, config["publication.name"]).state();
      const [granted = table] = withColumnGrants([table], { settings: config, publication });
      return { problem: missingReadPrivilegeProblem(granted, address.user), warning };
    },
    slotOf: describeSlot,
    async dropSlot(context) {
      try {
        await using database = await openSourceSession(await addressIn(context), context.name);
        return await dropSlotAndPublication(database, context);
      } catch (error) {
        // PostgreSQL drops the slots of a database with it.
        if ((error as { readonly code?: unknown }).code === unknownDatabase) return [];
        throw error;
      }
    },
  });
