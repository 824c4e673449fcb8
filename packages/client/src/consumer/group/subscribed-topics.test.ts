/**
 * Topics by pattern: both protocols read the same topics, and a pattern that matches only parts of names gets an
 * explanation in the log.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type Logger, silentLogger } from "@samsa/env";
import { type RunningNode, startNode } from "samsa";
import { Deadline } from "../../cluster/deadline.ts";
import { Kafka } from "../../kafka.ts";
import { text } from "../../values/value-type.ts";
import { SubscribedTopics } from "./subscribed-topics.ts";

const names = ["orders-eu", "Orders-us", "bills", "new-bills"];
let node: RunningNode;
let kafka: Kafka;

before(async () => {
  node = await startNode({
    topics: Object.fromEntries(names.map((name) => [name, 1])),
    properties: {
      "group.initial.rebalance.delay.ms": "0",
      "group.consumer.min.heartbeat.interval.ms": "100",
      "group.consumer.heartbeat.interval.ms": "100",
      "group.consumer.assignment.interval.ms": "0",
    },
  });
  kafka = new Kafka({ brokers: node.bootstrapServers });
  for (const name of names) await kafka.producer().send(name, { value: name });
});

after(async () => {
  await kafka?.close();
  await node?.stop();
});

for (const protocol of ["classic", "consumer"] as const) {
  test(`a topic subscription by a RegExp with the i flag matches topic names in any case (${protocol})`, async () => {
    const read: string[] = [];
    const options = { group: `flags-${protocol}`, protocol, from: "earliest", value: text } as const;
    for await (const { value } of kafka.consumer({ ...options, topics: /ORDERS-.*/i })) {
      read.push(value);
      if (read.length === 2) break;
    }
    assert.deepEqual(read.toSorted(), ["Orders-us", "orders-eu"]);
  });
}

const nearMisses: readonly (readonly [pattern: RegExp, suggested: string | undefined])[] = [
  [/^orders-/, "/^orders-.*/"],
  [/ORDERS/i, "/ORDERS.*/i"],
  [/-eu$|-us$/, "/.*(?:-eu$|-us$)/"],
  [/rder/, "/.*rder.*/"],
  [/nothing/, undefined],
  [/bills/, undefined],
];

for (const [pattern, suggested] of nearMisses) {
  test(`the topic pattern ${pattern} ${suggested === undefined ? "causes no warning" : `causes one warning that suggests ${suggested}`}`, async () => {
    const warnings: string[] = [];
    const logger: Logger = { ...silentLogger, warn: (message) => void warnings.push(message) };
    const topics = new SubscribedTopics(pattern, logger);
    const { cluster } = kafka;
    for (let time = 0; time < 2; time++) await topics.now(cluster, new Deadline(cluster.world.clock, 10_000));
    assert.equal(warnings.length, suggested === undefined ? 0 : 1);
    assert(suggested === undefined || warnings[0]?.includes(` ${suggested} would match`) === true, `${warnings}`);
  });
}
