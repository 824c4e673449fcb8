/** The connector `postgresql`: rows of a PostgreSQL database and all their changes, in Debezium's envelope. */
import { type ConnectorContext, type SourceContext, source } from "../../connector/index.ts";
import { validateSettings } from "./checks.ts";
import { type Address, withCertificates } from "./connections/address.ts";
import { Database } from "./connections/database.ts";
import { PostgresSourceRun } from "./reading/database-reading.ts";
import { cleanUp } from "./replication/clean-up.ts";
import { addressOf, settingDefinitions, settingRules } from "./settings.ts";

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
    /** A slot that nobody reads would keep the database's log until its disk is full. */
    async remove(context) {
      await using database = await Database.open(await addressIn(context), context.name);
      await cleanUp(database, context);
    },
  });
