/** The test kit accepts correct connectors and names the rule that a faulty one breaks. */
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { checkSink, checkSource, type SinkRecord, sink, source } from "@samsa/connect/public";
import { type RunningNode, startNode } from "samsa";

let node: RunningNode;
before(async () => {
  node = await startNode();
});
after(() => node.stop());

const common = (topic: string) => ({ cluster: node.clientOptions, topic, largeRecordBytes: 2000 });

function checkList(fault: string, timeoutMs?: number): Promise<void> {
  const items: string[] = [];
  const list = source({
    config: { topic: "string" },
    async *read({ offset, sleep }) {
      for (let next = fault === "forgets" ? 0 : Number(offset?.next ?? 0); ; next++) {
        while (next === items.length) await sleep(5);
        const value = fault === "cuts" ? items[next]?.slice(0, 1000) : items[next];
        yield { records: [{ value: { value } }], offset: { next: fault === "skips" ? items.length : next + 1 } };
      }
    },
  });
  const add = (texts: readonly string[]) => items.push(...texts);
  return checkSource(list, { ...common(`source-${fault}`), add, ...(timeoutMs && { timeoutMs }) });
}

function checkMap(fault: string, config = {}): Promise<void> {
  const stored = new Map<string, string>();
  const nameOf = ({ topicId, offset }: SinkRecord): string =>
    fault === "appends" ? String(stored.size) : `${fault === "offsets" ? "" : topicId} ${offset}`;
  const map = sink({
    config: {},
    write(records) {
      for (const record of fault === "buffers" ? [] : records)
        stored.set(nameOf(record), JSON.stringify(record.value.value).slice(0, fault === "cuts" ? 1000 : undefined));
    },
  });
  return checkSink(map, { ...common(`sink-${fault}`), config, read: () => [...stored.values()], isExactlyOnce: true });
}

describe("the test kit", { concurrency: true }, () => {
  test("the connector test kit accepts a correct source and a correct sink", () =>
    Promise.all([checkList("none"), checkMap("none")]).then());

  test("the connector test kit accepts a correct sink whose keys are text", () =>
    checkMap("text", { "key.converter": "text" }));

  test("the connector test kit rejects a source that ignores its offset", () =>
    assert.rejects(checkList("forgets"), /check of restarts. These records are written twice/));

  test("the connector test kit rejects a source whose offset is ahead of its records, and a source that truncates a large record", async () => {
    await Promise.all([
      assert.rejects(checkList("skips", 4000), /check of restarts. These records are missing or changed: 7, 8/),
      assert.rejects(checkList("cuts", 4000), /check of large records. These records are missing or changed: 26\./),
    ]);
  });

  for (const [fault, title, message] of [
    ["buffers", "resolves before it has stored the records", /first start. These records are missing/],
    ["appends", "doubles a repeated write", /restarts. These records are written twice/],
    ["cuts", "truncates a large record", /large records. These records are missing or changed: 11\./],
    ["offsets", "identifies records without the topic's id", /recreated topics. These records are missing/],
  ] as const)
    test(`the connector test kit rejects a sink that ${title}`, () => assert.rejects(checkMap(fault), message));
});
