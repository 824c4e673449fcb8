/**
 * An application works with MongoDB while the database, the worker and the broker are killed in turn. In the end the topic
 * has every change once and in order, and the copy equals the collection.
 *
 * 6 kills by default; `SAMSA_CONNECT_KILLS=50` for more.
 */

import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { Kafka } from "@samsa/client";
import { randomInt } from "@samsa/env/seeds";
import type { Document, MongoClient } from "mongodb";
import { RunningCluster } from "../../cluster/running-cluster.ts";
import { freePorts, samsaCommand } from "../../targets.ts";
import { ChangeHistory } from "../change-history.ts";
import { eventuallyEquals } from "../conditions.ts";
import { startWorkerAt } from "../workers.ts";
import { extremeDocuments } from "./extreme-documents.ts";
import { MongodbServer } from "./mongodb-server.ts";

const kills = Number(process.env.SAMSA_CONNECT_KILLS ?? 6);
const topic = "shop.shop.items";
const lastId = -1;

const itemsOf = (client: MongoClient) => client.db("shop").collection<{ _id: number; changes: number }>("items");

/** Each document counts its own changes. Some transactions are larger than a batch of the connector. */
async function write(client: MongoClient, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const operations = Array.from({ length: randomInt(10) === 0 ? 150 : randomInt(1, 8) }, () => {
      const filter = { _id: randomInt(500) };
      const update = { $inc: { changes: 1 } };
      return randomInt(10) === 0 ? { deleteOne: { filter } } : { updateOne: { filter, update, upsert: true } };
    });
    await client
      .withSession((session) => session.withTransaction(() => itemsOf(client).bulkWrite(operations, { session })))
      .catch(() => {});
    await sleep(randomInt(200));
  }
}

function rowOf(row: Document | null): object | null {
  return row && { id: Number(row.id), changes: JSON.parse(row.document)?.changes };
}

test(`every MongoDB change arrives once and in order despite ${kills} kills`, {
  timeout: 1_200_000,
}, async (context) => {
  const [mongo, cluster] = await Promise.all([MongodbServer.start(), RunningCluster.start({ nodes: 1 })]);
  const [port = 0] = await freePorts(1);
  const command = samsaCommand(["connect", "worker", "--bootstrap-server", cluster.bootstrap, "--port", String(port)]);
  let worker = await startWorkerAt(port, command);
  const kafka = new Kafka({ brokers: cluster.bootstrap });
  const load = new AbortController();
  context.after(async () => {
    load.abort();
    await worker.daemon.end("SIGKILL");
    await kafka.close();
    await Promise.all([cluster.close(), mongo.close()]);
  });
  const shop = mongo.client.db("shop");
  const withImages = { changeStreamPreAndPostImages: { enabled: true } };
  await shop.createCollection("items", withImages);
  await itemsOf(mongo.client).insertMany(Array.from({ length: 500 }, (_, _id) => ({ _id, changes: 0 })));
  const writing = write(mongo.client, load.signal);
  await worker.call("PUT", "/connectors/shop/config", {
    ...{ "connector.class": "mongodb", url: mongo.url("shop") },
    ...{ "capture.mode.full.update.type": "post_image", "max.batch.size": "50" },
  });
  const collections = ["items", ...Array.from({ length: kills }, (_, kill) => `types${kill}`)];
  const topics = collections.map((name) => `shop.shop.${name}`);
  await kafka.admin().topics.create(topics.slice(1).map((name) => ({ name, partitions: 1 })));
  const sink = { "connector.class": "mongodb-sink", url: mongo.url("copy"), topics: topics.join() };
  await worker.call("PUT", "/connectors/copy/config", sink);
  for (let kill = 0; kill < kills; kill++) {
    await sleep(randomInt(1000, 4000));
    await shop.collection(`types${kill}`).insertMany(extremeDocuments, { forceServerObjectId: true });
    if (kill % 3 === 0) worker = await worker.daemon.end("SIGKILL").then(() => startWorkerAt(port, command));
    if (kill % 3 === 1) await mongo.kill().then(() => mongo.start());
    if (kill % 3 === 2) await cluster.kill(1).then(() => cluster.start(1));
  }
  load.abort();
  await writing;
  await itemsOf(mongo.client).insertOne({ _id: lastId, changes: 1 });
  for (const name of collections)
    await eventuallyEquals(() => mongo.bytesOf("copy", name), await mongo.bytesOf("shop", name));
  const history = new ChangeHistory();
  await using consumer = kafka.consumer({ topics: topic, from: "earliest" });
  const changes = new Set<string>();
  for await (const { value, offset } of consumer) {
    if (value === null) continue;
    const { op, before, after } = JSON.parse(String(value));
    history.add(Buffer.from(JSON.stringify({ op, before: rowOf(before), after: rowOf(after) })), offset);
    changes.add(op);
    if (history.changesOf(lastId) === 1) break;
  }
  assert.deepEqual([...changes].sort(), ["c", "d", "r", "u"]);
  // Every id existed at first. A document that is deleted before the snapshot reads it has only its deletion.
  const faults = history.faults().filter((fault) => !fault.endsWith("was never there"));
  assert.deepEqual(faults, []);
  const documents = await itemsOf(mongo.client).find().toArray();
  assert.deepEqual(history.rows(), documents.map(({ _id, changes }) => `${_id} ${changes}`).sort());
});
