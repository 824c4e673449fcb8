/** Asynchronous steps on a node: instances join and leave while calls are running. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { int64, text } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { type Application, Builder, run } from "../index.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture();

const recordCount = 300;
const keyCount = 10;

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`no record is lost when a streams instance stops during an asynchronous step (${guarantee})`, async () => {
    const [input, output] = [`in-${guarantee}`, `out-${guarantee}`];
    await createTopics({ [input]: 2, [output]: 2 });
    let calls = 0;
    const wait = async (value: number): Promise<number> => {
      calls++;
      for (let turns = value % 7; turns > 0; turns--) await setImmediate();
      return value;
    };
    const start = (): Promise<Application> => {
      const builder = new Builder();
      const numbers = builder.stream(input, { key: text, value: int64 });
      numbers.mapAsync(wait, { concurrency: 5, value: int64 }).to(output);
      const brokers = node.bootstrapServers;
      return run(builder, { brokers, applicationId: guarantee, stateDirectory: directory, guarantee });
    };
    const producer = kafka.producer({ key: text, value: int64 });
    for (let value = 0; value < recordCount; value++) producer.send(input, { key: `${value % keyCount}`, value });
    await producer.close();
    const first = await start();
    while (calls < recordCount / 3) await setImmediate();
    await first.close();
    await using _second = await start();
    const emitted = new Map<string, number[]>();
    await using consumer = kafka.consumer({ topics: output, from: "earliest", key: text, value: int64 });
    const seen = new Set<number>();
    for await (const { key, value } of consumer) {
      emitted.set(key, [...(emitted.get(key) ?? []), value]);
      if (seen.add(value).size === recordCount) break;
    }
    if (guarantee === "at-least-once") return;
    for (const [key, values] of emitted)
      assert.deepEqual(
        values,
        Array.from({ length: recordCount / keyCount }, (_, index) => index * keyCount + Number(key)),
      );
  });
}

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  test(`a streams input record is committed only after its asynchronous forEach has ended (${guarantee})`, async () => {
    const name = `each-${guarantee}`;
    await createTopics({ [name]: 1 });
    await kafka.producer().send(name, [{ value: "a" }, { value: "b" }, { value: "c" }]);
    const seen: string[] = [];
    const start = (failing: string | undefined): Promise<Application> => {
      const builder = new Builder({ key: text, value: text });
      builder.stream<string, string>(name).forEach(async (value) => {
        await setImmediate();
        seen.push(value);
        if (value === failing) throw new Error("the service is down");
      });
      return run(builder, {
        brokers: node.bootstrapServers,
        applicationId: name,
        stateDirectory: directory,
        guarantee,
        logger: silentLogger,
      });
    };
    await assert.rejects(async () => (await start("b")).ended, /the service is down/);
    assert.deepEqual(seen.splice(0), ["a", "b"]);
    await using _second = await start(undefined);
    while (!seen.includes("c")) await setImmediate();
    assert.deepEqual(seen.slice(-2), ["b", "c"]);
  });
}

test("a header that a processor adds to one record is not added to the next record", async () => {
  await createTopics({ marked: 1 });
  await kafka.producer().send("marked", [{ value: "a" }, { value: "b" }]);
  const counts: number[] = [];
  const builder = new Builder({ key: text, value: text });
  builder.stream("marked").process(() => ({
    process: ({ headers }) => counts.push((headers as unknown[]).push({ key: "seen", value: "yes" })),
  }));
  await using _application = await run(builder, {
    brokers: node.bootstrapServers,
    applicationId: "marked",
    stateDirectory: directory,
  });
  while (counts.length < 2) await setImmediate();
  assert.deepEqual(counts, [1, 1]);
});
