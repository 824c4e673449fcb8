/**
 * A client with incremental fetch sessions (franz-go) follows many partitions: every record arrives once, in order,
 * without waiting for a fetch's timeout.
 */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { Kafka } from "@samsa/client";
import { eventuallyEquals } from "../connect/conditions.ts";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import {
  brokerUnderTest,
  type NodeSetup,
  type RunningBroker,
  removeSetup,
  setUpNode,
  startBroker,
} from "../targets.ts";
import { createTopics } from "./admin.ts";

let setup: NodeSetup;
let broker: RunningBroker;

before(async () => {
  setup = await setUpNode({});
  broker = await startBroker(brokerUnderTest, setup);
});

after(async () => {
  await broker?.stop();
  if (setup !== undefined) removeSetup(setup);
});

for (const partitions of [1, 300]) {
  test(`franz-go consumes ${partitions} partitions with fetch sessions (${brokerUnderTest})`, async () => {
    const topic = `followed-${partitions}`;
    await createTopics(setup.bootstrap, [{ name: topic, partitions }]);
    // A large topic appears some time after the response, and franz-go retries an unknown topic only four times.
    await using kafka = new Kafka({ brokers: setup.bootstrap });
    await eventuallyEquals(async () => (await kafka.admin().topics.list()).some(({ name }) => name === topic), true);
    const steps = 500;
    const { stdout } = await run(paths.franz, ["follow", setup.bootstrap, topic, String(partitions), String(steps)]);
    assert.equal(Number(stdout.toString()), (steps * 9) / 10 + (steps / 10) * 20);
  });
}
