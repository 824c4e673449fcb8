/** Results that a changelog or an output topic refuses. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Builder, json, text, tumbling } from "@samsa/streams";
import { readWholeTopic } from "./read-whole.ts";
import { applicationId, StreamsNode } from "./streams-node.ts";

interface Sale {
  readonly cents: number;
  readonly note: string;
  readonly soldMs: number;
}

/** The limits of a topic that a function names are unknown, so only the broker refuses its records. */
function totals(): Builder {
  const builder = new Builder({ key: text, value: json<Sale>() });
  builder
    .stream("sales", { timestamp: ({ value }) => value.soldMs })
    .groupByKey()
    .reduce((total, sale) => ({ ...sale, cents: total.cents + sale.cents }), {
      changelog: { "max.message.bytes": "5000" },
    })
    .toStream()
    .to(() => "totals");
  return builder;
}

for (const guarantee of ["at-least-once", "exactly-once"] as const)
  test(`a result that is too far ahead or too large is a bad record, and all others count once (${guarantee})`, () =>
    StreamsNode.with({ sales: 1, dead: 1 }, async (node) => {
      await node.createTopic("totals", 0, { configs: { "max.message.bytes": "1000" } });
      const sale = (key: string, cents: number, more: Partial<Sale> = {}) => ({
        key,
        value: { cents, note: "", soldMs: node.nowMs, ...more },
      });
      const bad = [
        sale("ahead", 7, { soldMs: node.nowMs + 7_200_000 }),
        sale("large for the store", 7, { note: "x".repeat(6000) }),
        sale("large for the output", 7, { note: "x".repeat(2000) }),
      ];
      const sales = bad.flatMap((each) => [sale("oslo", 2), each, sale("oslo", 2), sale(each.key, 3)]);
      await node.kafka.producer({ value: json<Sale>() }).send("sales", sales);
      const application = await node.run("instance", totals, { guarantee, onBadRecord: { deadLetterTopic: "dead" } });
      await application.running();
      await node.kafka.admin().groups.caughtUp(applicationId);
      const results = await readWholeTopic(node.kafka, "totals");
      assert.deepEqual(Object.fromEntries(results.map(({ key, value }) => [key, JSON.parse(`${value}`).cents])), {
        oslo: 12,
        ahead: 3,
        "large for the store": 3,
        "large for the output": 10,
      });
      assert.deepEqual(
        (await readWholeTopic(node.kafka, "dead")).map(({ key }) => key),
        bad.map(({ key }) => key),
      );
    }));

const smallChangelogs = { "message.max.bytes": "5000" };
const long = "x".repeat(6000);

/** Only the changelogs refuse a long value. */
async function createWideTopics(node: StreamsNode): Promise<void> {
  for (const name of ["in", "other", "out", "dead"])
    await node.createTopic(name, 0, { configs: { "max.message.bytes": "100000" } });
}

const steps: Record<string, { readonly results: readonly string[]; build(builder: Builder<string, string>): void }> = {
  join: {
    results: ["a b"],
    build: (builder) =>
      builder
        .stream("in")
        .join(builder.stream("other"), (left, right) => `${left} ${right}`, { withinMs: 60_000, graceMs: 0 })
        .to("out", { value: text }),
  },
  session: {
    results: ["a", "ab"],
    build: (builder) =>
      builder
        .stream("in")
        .merge(builder.stream("other"))
        .groupByKey()
        .window({ gapMs: 60_000, graceMs: 0 })
        .reduce((total, value) => total + value)
        .toStream()
        .filter((value) => value !== null)
        .to("out", { value: text }),
  },
};

for (const guarantee of ["at-least-once", "exactly-once"] as const) {
  const options = { guarantee, onBadRecord: { deadLetterTopic: "dead" } };

  for (const [name, { results, build }] of Object.entries(steps))
    test(`a record that the changelog of a ${name} refuses is a bad record, and changes no state (${guarantee})`, () =>
      StreamsNode.with(
        {},
        async (node) => {
          await createWideTopics(node);
          const builder = new Builder({ key: text, value: text });
          build(builder);
          await (await node.run("instance", () => builder, options)).running();
          for (const [topic, value] of [
            ["in", "a"],
            ["in", long],
            ["other", "b"],
          ] as const) {
            await node.kafka.producer().send(topic, { key: "key", value });
            await node.kafka.admin().groups.caughtUp(applicationId);
          }
          assert.deepEqual([await node.values("out"), await node.values("dead")], [results, [long]]);
        },
        smallChangelogs,
      ));

  test(`an application whose changelog refuses a suppressed result ends without a commit (${guarantee})`, () =>
    StreamsNode.with(
      {},
      async (node) => {
        await createWideTopics(node);
        const builder = new Builder({ key: text, value: text });
        builder
          .stream("in")
          .groupByKey()
          .window(tumbling({ sizeMs: 3_600_000, graceMs: 0 }))
          .reduce((total, value) => total + value, { changelog: { "max.message.bytes": "100000" } })
          .suppress({ untilWindowCloses: true })
          .toStream()
          .to("out", { value: text });
        await node.kafka.producer().send("in", { key: "key", value: long });
        const application = await node.run("instance", () => builder, options);
        await assert.rejects(application.ended, /State cannot be skipped.*samsa configs alter topic app-.*-changelog/);
        const offsets = await node.kafka.admin().groups.offsets(applicationId);
        assert(offsets.every(({ offset }) => offset === 0));
      },
      smallChangelogs,
    ));
}
