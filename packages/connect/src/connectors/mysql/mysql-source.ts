/** The connector `mariadb`: rows of MariaDB databases and all their changes, in Debezium's envelope. */
import { type SourceContext, source } from "../../connector/index.ts";
import { validateSettings } from "./checks.ts";
import { Database } from "./database.ts";
import { readDatabase } from "./reading/database-reading.ts";
import { addressOf, settingDefinitions, settingRules } from "./settings.ts";

export const mariadbSource = (version: string) =>
  source({
    config: settingDefinitions,
    rules: settingRules,
    doc: "Reads the rows of MariaDB databases, then all their changes.",
    async check({ config }) {
      await using database = await Database.open(addressOf(config));
      return await validateSettings(database, config);
    },
    async *read(context: SourceContext<typeof settingDefinitions>) {
      await using database = await Database.open(addressOf(context.config));
      yield* readDatabase(context, database, version);
    },
  });
