/** The connectors `mysql` and `mariadb`: rows of their databases and all their changes, in Debezium's envelope. */
import { type SourceContext, source } from "../../connector/index.ts";
import { checkSnapshotRequest, validateSettings } from "./checks.ts";
import { Database } from "./database.ts";
import { readSnapshotAndBinlog } from "./reading/database-reading.ts";
import {
  addressOf,
  type Flavor,
  mysqlSettingRules,
  productNames,
  settingDefinitions,
  settingRules,
} from "./settings.ts";

export const binlogSource = (flavor: Flavor, version: string) =>
  source({
    config: settingDefinitions,
    rules: flavor === "mysql" ? mysqlSettingRules : settingRules,
    doc: `Reads the rows of ${productNames[flavor]} databases, then all their changes.`,
    async check({ config }) {
      await using database = await Database.open(addressOf(config), flavor);
      return await validateSettings(database, config);
    },
    async checkSnapshotRequest(context, request) {
      await using database = await Database.open(addressOf(context.config), flavor);
      return await checkSnapshotRequest(database, context, request);
    },
    async *read(context: SourceContext<typeof settingDefinitions>) {
      await using database = await Database.open(addressOf(context.config), flavor);
      yield* readSnapshotAndBinlog(context, database, version);
    },
  });
