/**
 * Two SQL servers share ten queries with exactly-once processing, while either of them is killed repeatedly and orders
 * arrive. Statements are executed in between. At the end every count is right on both servers, and every statement was
 * executed once.
 *
 * 20 kills by default; `SAMSA_SQL_KILLS=100` for more.
 */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { quickStreamsGroups } from "../streams/watched-cluster.ts";
import { brokerUnderTest } from "../targets.ts";
import { KillableSqlServers } from "./killed-servers.ts";
import { orderQueries, ordersStream } from "./order-queries.ts";
import { WrittenOrders } from "./written-orders.ts";

const kills = Number(process.env.SAMSA_SQL_KILLS ?? 20);
/** The maximum number of orders between two kills. */
const ordersMax = 200;

let directory: string;
let cluster: RunningCluster;
let kafka: Kafka;
let servers: KillableSqlServers;

before(async () => {
  directory = mkdtempSync(join(tmpdir(), "samsa-sql-kills-"));
  cluster = await RunningCluster.start({ nodes: 1, properties: quickStreamsGroups });
  kafka = new Kafka({ brokers: cluster.bootstrap });
  servers = await KillableSqlServers.start(cluster.bootstrap, directory);
});

after(async () => {
  await servers?.close();
  await kafka?.close();
  await cluster?.close();
  rmSync(directory, { recursive: true, force: true });
});

test(`each order is counted once while two SQL servers are killed ${kills} times (${brokerUnderTest})`, async (context) => {
  await servers.execute(ordersStream);
  const orders = new WrittenOrders(kafka);
  try {
    let statements: Promise<unknown> = Promise.resolve();
    for (let kill = 0; kill < kills; kill++) {
      const query = orderQueries[kill];
      // Each statement waits for the previous one, because it may read its result.
      if (query !== undefined) statements = statements.then(() => servers.execute(query.statement));
      await orders.more(randomInt(ordersMax));
      const index = randomInt(2);
      await servers.kill(index);
      // Sometimes the other server is killed before this one has restarted.
      if (randomInt(4) > 0) await servers.ready(index);
    }
    await statements;
  } finally {
    await orders.end();
  }
  context.diagnostic(`${orders.count} orders`);

  for (const index of [0, 1]) await servers.ready(index);
  for (const { sql, rows } of orderQueries) await servers.agree(sql, rows(orders.count));
  const listed = await Promise.all([0, 1].map((index) => servers.look(index, "SHOW QUERIES;")));
  const ids = listed.map(([entity]) => (entity as { queries: { id: string }[] }).queries.map(({ id }) => id).sort());
  assert.deepEqual(ids[0], ids[1]);
  assert.equal(ids[0]?.length, orderQueries.length);
});
