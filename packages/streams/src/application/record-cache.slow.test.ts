/** On a node: cached totals are committed with their offsets, and an instance that fails loses none of them. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json, text } from "@samsa/client";
import { startApplicationFixture } from "../../tools/application-fixture.ts";
import { Builder, run } from "../index.ts";

const { node, kafka, directory, createTopics } = await startApplicationFixture();
const types = { key: text, value: json<{ n: number }>() };
const keys = [..."abcdef"];

for (const guarantee of ["at-least-once", "exactly-once"] as const)
  test(`with ${guarantee}, cached totals are right after a failed aggregator and a restore`, async () => {
    const [input, output] = [`${guarantee}-in`, `${guarantee}-out`];
    await createTopics({ [input]: 2, [output]: 1 });
    await using results = kafka.consumer({ topics: output, from: "earliest", ...types });
    const iterator = results[Symbol.asyncIterator]();
    const totals = new Map<string, number>();
    let resultCount = 0;
    const reach = async (total: number): Promise<void> => {
      while (!keys.every((key) => totals.get(key) === total)) {
        const next = await iterator.next();
        assert(!next.done && next.value.value.n <= total);
        totals.set(next.value.key, next.value.value.n);
        resultCount++;
      }
    };
    const send = async (): Promise<void> => {
      await using producer = kafka.producer();
      for (let count = 0; count < 100; count++)
        for (const key of keys) void producer.send(input, { key, value: '{"n":1}' });
    };
    const start = (failsAt: number) => {
      const builder = new Builder({ ...types, cacheBytes: 100_000 });
      const sums = builder
        .stream(input)
        .groupByKey()
        .reduce((total, { n }) => {
          total.n += n;
          assert(total.n !== failsAt, "planted");
          return total;
        });
      sums
        .toStream()
        .peek(async () => {})
        .to(output);
      const stateDirectory = `${directory}/${failsAt}`;
      return {
        view: sums.view,
        running: run(builder, { applicationId: guarantee, brokers: node.bootstrapServers, guarantee, stateDirectory }),
      };
    };
    await send();
    const first = await start(150).running;
    await reach(100);
    await Promise.all([send(), assert.rejects(first.ended, /planted/)]);
    const { view, running } = start(0);
    await using second = await running;
    await reach(200);
    for (const key of keys) assert.deepEqual(await second.read(view).get(key), { n: 200 });
    assert(resultCount < 120, `${resultCount} results`);
  });
