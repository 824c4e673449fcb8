/** The connectors `mysql` and `mariadb`: rows of their databases and all their changes, in Debezium's envelope. */

import type { SourceContext } from "../../connector/index.ts";
import { databaseSource } from "../../connector/rows/comparable.ts";
import { announceBoundaries } from "../debezium/announce-boundaries.ts";
import { readAgainIfPositionLost } from "../debezium/lost-position.ts";
import { checkSnapshotRequest, validateMysqlSettings } from "./checks.ts";
import { openMysqlTables } from "./compared-tables.ts";
import { MysqlDatabase } from "./database.ts";
import { readSnapshotAndBinlog } from "./reading/snapshot-and-binlog.ts";
import {
  binlogSettingRules,
  type MysqlServerFlavor,
  mysqlAddressOf,
  mysqlSettingDefinitions,
  mysqlSettingRules,
  productNamesByFlavor,
} from "./settings.ts";

export const createBinlogSource = (flavor: MysqlServerFlavor, version: string) =>
  databaseSource({
    config: mysqlSettingDefinitions,
    rules: flavor === "mysql" ? mysqlSettingRules : binlogSettingRules,
    doc: `Reads the rows of ${productNamesByFlavor[flavor]} databases, then all their changes.`,
    async check({ config }) {
      await using database = await MysqlDatabase.open(mysqlAddressOf(config), flavor);
      return await validateMysqlSettings(database, config);
    },
    openTables: (context) => openMysqlTables(context, flavor, version),
    async checkSnapshotRequest(context, request) {
      await using database = await MysqlDatabase.open(mysqlAddressOf(context.config), flavor);
      return await checkSnapshotRequest(database, context, request);
    },
    read: (given: SourceContext<typeof mysqlSettingDefinitions>) =>
      readAgainIfPositionLost(given, async function* (context) {
        await announceBoundaries(context);
        await using database = await MysqlDatabase.open(mysqlAddressOf(context.config), flavor, context.clock);
        yield* readSnapshotAndBinlog(context, database, version);
      }),
  });
