/** A queue's default attempts, in virtual time. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { silentLogger } from "@samsa/env";
import { OneNode } from "./one-node.ts";

const scene = new OneNode({ "share.coordinator.state.topic.num.partitions": "1" });

before(() => scene.start());
after(() => scene.stop());

test("a job that always fails is dead after ten attempts, and the job after it runs once", () =>
  scene.play(async () => {
    await using kafka = scene.connect({ logger: silentLogger });
    const queue = kafka.queue<"bad" | "good">("mails");
    const attempts = { bad: [] as number[], good: [] as number[] };
    for (const value of ["bad", "good"] as const) await queue.add(value);
    void queue.work(
      ({ value, attempt }) => {
        attempts[value].push(attempt);
        if (value === "bad") throw new Error("down");
      },
      { backoffMs: 1 },
    );
    await scene.until("the last attempt has failed", () => attempts.bad.length >= 10);
    await scene.sleep(5000);
    assert.deepEqual(attempts, { bad: [1, 2, 3, 4, 5, 6, 7, 8, 9, 10], good: [1] });
    assert.deepEqual(await queue.counts(), { pending: 0, delayed: 0, dead: 1 });
  }));
