/** The connector `postgresql`: rows of a PostgreSQL database and all their changes, in Debezium's envelope. */
import { type ConnectorContext, type SourceContext, source } from "../../connector/index.ts";
import { validateSettings } from "./checks.ts";
import { type Address, withCertificates } from "./connections/address.ts";
import { Database } from "./connections/database.ts";
import { DatabaseReading } from "./reading/database-reading.ts";
import { cleanUp } from "./replication/clean-up.ts";
import { addressOf, definitions, rules } from "./settings.ts";

const addressIn = (context: ConnectorContext<typeof definitions>): Promise<Address> =>
  withCertificates(addressOf(context.config), context);

export const postgresqlSource = (version: string) =>
  source({
    config: definitions,
    rules,
    doc: "Reads the rows of a PostgreSQL database, then all their changes.",
    async check(context) {
      await using database = await Database.open(await addressIn(context), context.name);
      return await validateSettings(database, context.config);
    },
    async *read(context: SourceContext<typeof definitions>) {
      const address = await addressIn(context);
      await using database = await Database.open(address, context.name);
      yield* new DatabaseReading(context, { database, address, version }).run();
    },
    /** A slot that nobody reads would keep the database's log until its disk is full. */
    async remove(context) {
      await using database = await Database.open(await addressIn(context), context.name);
      await cleanUp(database, context);
    },
  });
