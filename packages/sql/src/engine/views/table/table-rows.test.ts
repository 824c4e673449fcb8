/** The decoder that views read the entries of a stored table with. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { InMemoryStoreRows } from "@samsa/streams/internals";
import type { Row } from "../../../common/values/sql-value.ts";
import { LsmStore } from "../../../storage/stores/lsm/lsm-store.ts";
import { decoderOfColumns, type TableEntry } from "./table-rows.ts";

test("the decoder of one column skips values of each type, and keeps the positions of the bad ones", () => {
  const texts = ["", "é", "long ".repeat(60), "\ud800", "0a1b2c3d-4e5f-6789-abcd-ef0123456789"];
  const others = [null, true, 7, -70_000, 2 ** 40, 0.5, 2n ** 70n, Buffer.of(1), [1, ["a"]], new Map([["k", "v"]])];
  const values: Row = [...texts, ...others];
  const store = new LsmStore({ rows: new InMemoryStoreRows(() => 1), writeChange: () => {} });
  store.put("bad", [5, 1, [[0, 4, ["older"]]], [...values, [2]]] satisfies TableEntry);
  store.put("good", [6, 0, null, [...values, null]] satisfies TableEntry);
  for (const [at, value] of values.entries()) {
    const decode = decoderOfColumns([at]);
    const read = (key: string): unknown[] => {
      const [timestamp, partition, , row] = store.get(key, decode) as TableEntry;
      return [timestamp, partition, row[at], row.at(-1)];
    };
    assert.deepEqual(read("bad"), [5, 1, value, [2]]);
    assert.deepEqual(read("good"), [6, 0, value, null]);
  }
});
