/** The types of declared settings reach the connector, which the compiler checks here. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sink, source } from "./index.ts";

test("a connector receives its settings in the declared types and reports its type", async () => {
  const counter = source({
    config: { path: "string", "batch.size": { type: "int", default: 100 }, note: { type: "string", optional: true } },
    async *read({ config, offset }) {
      const size: number = config["batch.size"];
      const path: string = config.path;
      // @ts-expect-error it may be missing
      const note: string = config.note;
      yield { records: [{ value: { value: `${path}${note}` } }], offset: { line: Number(offset?.line ?? 0) + size } };
    },
  });
  assert.equal(counter.type, "source");
  const written: unknown[] = [];
  const collector = sink({
    config: { urls: "list" },
    write: (records, { config }) => void written.push(config.urls.length, ...records),
  });
  assert.equal(collector.type, "sink");
});
