/** What the node does with the messages of the server that writes the tables. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { tablesServer } from "./definition.ts";
import type { TableTopicsMessage } from "./messages.ts";

test("retention does not follow a late commit of the table that a topic had before", async () => {
  const holds: unknown[] = [];
  const tables = {
    follow: (changed: (tables: unknown) => void) => changed([{ topicId: "id", name: "current" }]),
    written: (_: string, offsets: ReadonlyMap<number, number>) => holds.push(offsets.get(0)),
  };
  const hooks = await tablesServer.attach?.({ node: { tables }, address: { port: 0 }, send() {} } as never);
  for (const [name, offset] of Object.entries({ current: 0, earlier: 9 }))
    hooks?.receive?.({ kind: "table written", topicId: "id", name, offsets: new Map([[0, offset]]) } as never);
  assert.deepEqual(holds, [0]);
});

test("a table that was not created before the server's process ended is expected by the next process", async () => {
  const followers: ((tables: unknown) => void)[] = [];
  const sent: TableTopicsMessage[] = [];
  const hooks = await tablesServer.attach?.({
    node: { tables: { follow: (changed: (tables: unknown) => void) => followers.push(changed) } },
    ...{ address: { port: 0 }, start() {}, send: (message: TableTopicsMessage) => sent.push(message) },
  } as never);
  for (const changed of followers) changed([{ topicId: "id", name: "orders" }]);
  hooks?.ended?.();
  hooks?.receive?.({ kind: "table topics" } as never);
  assert.deepEqual(
    sent.map(({ tables }) => tables[0]?.isExpected),
    [false, true],
  );
});
