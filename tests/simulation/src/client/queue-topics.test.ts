/** A queue whose topic exists before it. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1" });

before(() => scene.start());
after(() => scene.stop());

test("the first use of a queue warns if its topic has records, and takes them for jobs all the same", () =>
  scene.play(async () => {
    const warnings: string[] = [];
    await using kafka = scene.connect({ logger: { ...silentLogger, warn: (message) => void warnings.push(message) } });
    await scene.createTopic("prepared", 0);
    for (const name of ["orders", "payments"]) await scene.createTopic(name, 3);
    for (const name of ["new", "prepared", "orders", "orders"]) await kafka.queue(name).add("job");
    assert.equal((await kafka.queue("orders").counts()).pending, 5);
    for (const name of ["prepared", "payments"]) await kafka.queue(name).empty();
    assert.deepEqual(
      warnings.map((warning) => warning.split(".")[0]),
      ["The topic orders already has records", "The topic payments already has records"],
    );
  }));
