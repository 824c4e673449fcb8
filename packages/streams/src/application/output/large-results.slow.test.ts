/** One call may have more results than the producer's memory holds. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { bytes, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startApplicationFixture } from "../../../tools/application-fixture.ts";
import { Builder, run } from "../../index.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture();

const value = Buffer.alloc(500_000);
const count = 220;

/** Resolves when the result after the large ones has arrived. Returns the warnings. */
async function runUntilDone(
  builder: Builder,
  name: string,
  guarantee: "at-least-once" | "exactly-once",
): Promise<string[]> {
  await createTopics({ [`${name}-in`]: 1, [`${name}-out`]: 1 });
  await kafka.producer().send(`${name}-in`, { key: "a", value: "a" });
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const options = { brokers: node.bootstrapServers, stateDirectory: directory, transactionTimeoutMs: 120_000 };
  await using _application = await run(builder, { ...options, applicationId: name, guarantee, logger });
  const partition = { topic: `${name}-out`, partition: 0 };
  const { records } = kafka.admin();
  while (warnings.length === 0 && ((await records.offsets([partition], "latest"))[0]?.offset ?? 0) < count)
    await setImmediate();
  return warnings;
}

test("records that a timer forwards are all written, even if they exceed the producer's memory", async () => {
  const builder = new Builder({ key: text, value: bytes });
  builder
    .stream("timer-in")
    .process<string, Buffer>(() => ({
      init({ every, forward }) {
        every(1000, "stream-time", () => {
          for (let index = 0; index < count; index++) forward({ key: "a", value });
        });
      },
      process() {},
    }))
    .to("timer-out");
  assert.deepEqual(await runUntilDone(builder, "timer", "at-least-once"), []);
});

test("flatMapValues takes the results of a generator only as fast as the producer writes them", async () => {
  const builder = new Builder({ key: text, value: bytes });
  let [inTurn, inTurnMax] = [0, 0];
  function* results(): Generator<Buffer> {
    for (let index = 0; index < count; index++) {
      if (inTurn++ === 0) void setImmediate().then(() => (inTurn = 0));
      inTurnMax = Math.max(inTurnMax, inTurn);
      yield value;
    }
  }
  builder.stream("flat-in").flatMapValues(results).to("flat-out");
  assert.deepEqual(await runUntilDone(builder, "flat", "exactly-once"), []);
  assert(inTurnMax < count / 3, `${inTurnMax} results were taken without a pause`);
});
