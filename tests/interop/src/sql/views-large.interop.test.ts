/** A view whose state is larger than the heap of its server. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { json, Kafka } from "@samsa/client";
import { RunningCluster } from "../cluster/running-cluster.ts";
import { KillableSqlServers } from "./killed-servers.ts";

const heapMiB = 192;
const [rowCount, rowBytes] = [200_000, 2000];

test("a join keeps twice as much as the heap has, and one change then meets half of it", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-views-large-"));
  const cluster = await RunningCluster.start({ nodes: 1 });
  const kafka = new Kafka({ brokers: cluster.bootstrap });
  const servers = await KillableSqlServers.start(cluster.bootstrap, directory, {
    count: 1,
    env: { NODE_OPTIONS: `--max-old-space-size=${heapMiB}` },
  });
  t.after(async () => {
    await servers.close();
    await kafka.close();
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });
  await servers.execute(`CREATE STREAM notes (author INT, body VARCHAR) WITH (KAFKA_TOPIC = 'notes', FORMAT = 'JSON', PARTITIONS = 3);
    CREATE TABLE authors (id INT PRIMARY KEY, name VARCHAR) WITH (KAFKA_TOPIC = 'authors', FORMAT = 'JSON', PARTITIONS = 1);
    INSERT INTO authors VALUES (0, 'Ann'); INSERT INTO authors VALUES (1, 'Bo');`);
  const producer = kafka.producer({ value: json() });
  for (let id = 0; id < rowCount; id++) {
    const sent = producer.send("notes", { value: { author: id % 2, body: String(id).padEnd(rowBytes) } });
    if (id % 2000 === 1999) await sent;
  }
  await servers.execute(
    "CREATE MATERIALIZED VIEW sizes AS SELECT name, sum(length(body)) FROM notes JOIN authors ON id = author GROUP BY name;",
  );
  const half = (rowCount * rowBytes) / 2;
  await servers.agree("SELECT * FROM sizes;", [`["Ann",${half}]`, `["Bo",${half}]`]);
  await servers.execute("INSERT INTO authors VALUES (1, 'Cy');");
  await servers.agree("SELECT * FROM sizes;", [`["Ann",${half}]`, `["Cy",${half}]`]);
  assert.match(JSON.stringify(await servers.look(0, "DESCRIBE sizes;")), new RegExp(`join-2: ${rowCount + 2} rows`));
});
