/** Runs cases that share a PostgreSQL server, a broker and a Connect worker. Each creates its own databases. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Kafka } from "@samsa/client";
import { CopiedDatabase, type Services } from "./copied-database.ts";
import { PostgresServer, replicationSlotsMax } from "./postgres-server.ts";
import { openConnectFixture } from "./workers.ts";

type Create = (ddl: string) => Promise<CopiedDatabase>;
export type DatabaseCase = (create: Create, services: Services) => Promise<void>;

export function testDatabaseCases(suiteTitle: string, cases: ReadonlyMap<string, DatabaseCase>): void {
  test(suiteTitle, {
    concurrency: 8,
    timeout: 300_000,
  }, async (context) => {
    assert(cases.size <= replicationSlotsMax, "the server needs a replication slot for each case");
    const [server, fixture] = await Promise.all([PostgresServer.start(), openConnectFixture(context)]);
    context.after(() => server.close());
    const kafka = new Kafka({ brokers: fixture.bootstrap });
    context.after(() => kafka.close());
    const services = { server, kafka, worker: await fixture.startSamsa() };
    let databases = 0;
    const creating =
      (own: TestContext): Create =>
      async (ddl) => {
        const shop = await CopiedDatabase.create(own, services, `shop${databases++}`, ddl);
        // Running connectors would slow the later cases. Not every case has both.
        own.after(() => Promise.allSettled(["/stop", "-copy/stop"].map((path) => shop.request("PUT", path))));
        return shop;
      };
    await Promise.all(
      [...cases].map(([title, run]) =>
        context.test(title, { timeout: 120_000 }, (own) => run(creating(own), services)),
      ),
    );
  });
}
