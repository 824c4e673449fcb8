/** Two SQL servers share random views, and are killed while input arrives. `SAMSA_SEED` and `SAMSA_SQL_KILLS` vary that. */

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Kafka } from "@samsa/client";
import { testSeed as seed } from "@samsa/env/seeds";
import { randomViewCase, viewCaseSources } from "@samsa/sql/testing";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { quickStreamsGroups } from "../streams/watched-cluster.ts";
import { KillableSqlServers } from "./killed-servers.ts";
import { applyInputs, expectedRows, openViewOracle } from "./view-oracle.ts";

const kills = Number(process.env.SAMSA_SQL_KILLS ?? 12);
const directory = mkdtempSync(join(tmpdir(), "samsa-views-kills-"));
const cluster = await RunningCluster.start({ nodes: 1, properties: quickStreamsGroups });
const kafka = new Kafka({ brokers: cluster.bootstrap });
const servers = await KillableSqlServers.start(cluster.bootstrap, directory);
after(async () => {
  await servers.close();
  await kafka.close();
  await cluster.close();
  rmSync(directory, { recursive: true, force: true });
});

test(`random views and their lookups equal PostgreSQL on both servers after each of ${kills} kills (seed ${seed})`, async () => {
  await using postgres = await openViewOracle();
  const { steps, random } = randomViewCase(seed, 2 * kills);
  const keyed = "SELECT id AS a, count(s.a)::int AS b, max(s.c) AS c FROM t LEFT JOIN s USING (b) GROUP BY id";
  // Every second view runs in stages.
  const queries = [keyed, keyed, ...Array.from({ length: 6 }, (_, index) => randomViewCase(seed + index).query)];
  await kafka.admin().topics.create(["s", "t", "u"].map((name) => ({ name, partitions: 3 })));
  await servers.execute(viewCaseSources);
  for (const [index, query] of queries.entries())
    await servers.execute(`CREATE MATERIALIZED VIEW v${index} WITH (TASKS = ${index % 2 === 0 ? 3 : 1}) AS ${query};`);
  const expected = async (query: string) =>
    (await expectedRows(postgres, query)).map((row) => JSON.stringify(Object.values(JSON.parse(row))));
  const [producer, startMs] = [kafka.producer(), Date.now()];
  for (const [step, inputs] of steps.entries()) {
    await applyInputs(postgres, inputs);
    for (const { topic, ...record } of inputs)
      await producer.send(topic, { ...record, timestamp: startMs + record.timestamp });
    if (step % 2 === 0) {
      await servers.kill(random.integer(2));
      continue;
    }
    for (const index of [0, 1]) await servers.ready(index);
    for (const [index, query] of queries.entries())
      await servers.agree(`SELECT * FROM v${index};`, await expected(query));
    for (const view of ["v0", "v1"])
      await servers.agree(`SELECT * FROM ${view} WHERE a IN (0, 1, 2, 3, 4, 5, 6, 7, 8);`, await expected(keyed));
  }
  for (const [index, query] of queries.entries())
    await servers.agree(`SELECT * FROM v${index} WHERE ROWOFFSET >= 0;`, await expected(query));
  for (const index of [0, 1])
    assert.match(JSON.stringify(await servers.look(index, "DESCRIBE v0;")), /rows? on this server/);
});
