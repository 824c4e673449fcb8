/** The notice of `samsa health` about dead letters, and its cost. */
import assert from "node:assert/strict";
import diagnostics from "node:diagnostics_channel";
import { test } from "node:test";
import type { ClientRequestEvent } from "@samsa/client";
import { readClusterState } from "@samsa/health";
import { SimulatedCommands } from "../testing/simulated-commands.ts";

const letter = { value: "1", headers: { "dead-letter.topic": "orders", "dead-letter.offset": "0" } };

test("dead letters are a notice until they are resolved, and a topic's name or a copied letter is none", () =>
  SimulatedCommands.run({ nodes: 1 }, async (cluster) => {
    const producer = cluster.kafka.producer();
    await cluster.kafka.admin().topics.create(["orders", "kept", "dead-ends"].map((name) => ({ name })));
    await producer.send("orders", letter);
    await producer.send("dead-ends", { value: "1" });
    await cluster.findings();
    await producer.send("kept", [letter, letter]);
    const [finding] = await cluster.findings("dead-letters");
    assert.deepEqual([finding.severity, finding.cause], ["notice", "The topic kept has 2 dead letters."]);
    await cluster.follow(finding);
    await cluster.samsa("dead-letters", "discard", "kept", "--all");
    await cluster.findings();
  }));

test("dead letters are found among 60 topics with 20 fetches, and the next check reads only their topic", (t) =>
  SimulatedCommands.run({ nodes: 1 }, async ({ kafka }) => {
    const producer = kafka.producer();
    const names = Array.from({ length: 60 }, (_, index) => `events-${index}`);
    await kafka.admin().topics.create([...names, "orders-dlq"].map((name) => ({ name })));
    await Promise.all(names.map((name) => producer.send(name, { value: "1" })));
    await producer.send("orders-dlq", [letter, letter]);
    let fetches = 0;
    const count = (event: unknown): void => void ((event as ClientRequestEvent).api === "Fetch" && fetches++);
    diagnostics.subscribe("samsa:client:request", count);
    t.after(() => diagnostics.unsubscribe("samsa:client:request", count));
    for (const expected of [20, 21]) {
      const { deadLetterTopics } = await readClusterState(kafka);
      assert.deepEqual([deadLetterTopics, fetches], [[{ topic: "orders-dlq", letters: 2, isExact: true }], expected]);
    }
  }));
