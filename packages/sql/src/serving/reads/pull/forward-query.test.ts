/** The errors of another server. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { DataSource } from "../../../language/sources/source.ts";
import { createRemoteKeyLookup } from "./forward-query.ts";
import { TableRestoring } from "./restoring-table.ts";

test("a forwarded lookup tells a server that is restoring from one that has failed", async () => {
  const source = { name: "T", kind: "TABLE", columns: [] } as unknown as DataSource;
  const failureOf = (code: number): Promise<unknown> => {
    const lookUp = createRemoteKeyLookup(async function* () {
      yield JSON.stringify({ error_code: code, message: "5 of 9 records" });
    }, new AbortController().signal);
    return lookUp(source, "other:8088", { values: [1], condition: "ID = 1" }).catch((error: unknown) => error);
  };
  const restoring = await failureOf(50_300);
  assert(restoring instanceof TableRestoring && restoring.message === "5 of 9 records");
  assert.match(String(await failureOf(50_000)), /^Error: other:8088 responded/);
});
