/** The activity of a client can be watched, and records that it loses are logged. */
import assert from "node:assert/strict";
import diagnostics from "node:diagnostics_channel";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import type { ClientConnectionEvent, ClientRebalanceEvent, ClientRequestEvent } from "./channels.ts";

let node: RunningNode;

before(async () => {
  node = await startNode({ topics: { orders: 1 }, properties: { "group.initial.rebalance.delay.ms": "0" } });
});

after(() => node?.stop());

test("the client publishes requests, connections and rebalances on diagnostics channels, and counts them in its statistics", async (context) => {
  const clientId = "watched";
  const received: Record<string, unknown[]> = {};
  for (const name of ["request", "connection", "rebalance"]) {
    const events: unknown[] = [];
    received[name] = events;
    const listener = (event: unknown) => {
      if ((event as ClientRequestEvent).clientId === clientId) events.push(event);
    };
    diagnostics.subscribe(`samsa:client:${name}`, listener);
    context.after(() => diagnostics.unsubscribe(`samsa:client:${name}`, listener));
  }
  const kafka = new Kafka({ brokers: node.bootstrapServers, clientId });
  const producer = kafka.producer();
  producer.send("orders", { value: "1" });
  producer.send("orders", { value: "2" });
  producer.send("orders", { value: "3" });
  assert.equal(kafka.statistics().recordsWaiting, 3);
  await producer.flush();
  for await (const _ of kafka.consumer({ topics: "orders", group: "g", from: "earliest" })) break;
  const { connections, requests, recordsSent, recordsWaiting, recordsReceived, lag } = kafka.statistics();
  assert.deepEqual(
    { recordsSent, recordsWaiting, recordsReceived, lag },
    {
      recordsSent: 3,
      recordsWaiting: 0,
      recordsReceived: 1,
      lag: 3,
    },
  );
  assert(connections > 0 && requests > 0);
  await kafka.close();
  const produce = (received.request as ClientRequestEvent[]).find(({ api }) => api === "Produce");
  assert(produce !== undefined && produce.durationMs > 0 && produce.broker === node.bootstrapServers);
  const count = (state: string) =>
    (received.connection as ClientConnectionEvent[]).filter((event) => event.state === state).length;
  assert(count("opened") > 1);
  // The connections of the consumer end by themselves.
  while (count("closed") < count("opened")) await new Promise((resolve) => setImmediate(resolve));
  const changes = (received.rebalance as ClientRebalanceEvent[]).map(({ group, change }) => `${group} ${change}`);
  assert.deepEqual(changes, ["g assigned", "g revoked"]);
});

test("the producer logs undeliverable records, and the logged counts add up to the number of those records", async (t) => {
  let lost = 0;
  const error = (_: string, { records = 0 } = {}): void => {
    lost += records;
  };
  const logger = { ...silentLogger, error };
  const kafka = new Kafka({ brokers: node.bootstrapServers, logger, allowAutoTopicCreation: false });
  const producer = kafka.producer({ deliveryTimeoutMs: 50 });
  for (let round = 0; round < 2; round++) {
    for (let index = 0; index < 3; index++) producer.send("nowhere", { value: "1" });
    await t.waitFor(() => assert.equal(kafka.statistics().recordsWaiting, 0), { timeout: 30_000 });
  }
  await assert.rejects(kafka.close(), { code: "TIMED_OUT" });
  assert.equal(lost, 6);
  assert.equal(kafka.statistics().recordsLost, 6);
});
