/** Results that a changelog or an output topic refuses. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { Builder, json, text } from "@samsa/streams";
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
