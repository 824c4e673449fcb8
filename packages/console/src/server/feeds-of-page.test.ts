/** The feeds of a page over its WebSocket. */
import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { Type } from "typebox";
import type { WebSocket } from "ws";
import type { ConsoleContext } from "./context.ts";
import { serveFeeds } from "./feeds-of-page.ts";
import { defineLiveFeed } from "./operation.ts";

/** Counts until the page stops it, and then reports where it has stopped. */
const count = defineLiveFeed({
  access: "write",
  input: Type.Object({}),
  async run(_, __, push: (state: string) => void, signal) {
    push("begun");
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    push("stopped");
  },
});

function open(isReadOnly: boolean) {
  const sent: { readonly state?: string; readonly error?: { readonly code: string } }[] = [];
  const socket = Object.assign(new EventEmitter(), {
    ...{ bufferedAmount: 0, ping: () => {}, terminate: () => {} },
    send: (text: string) => sent.push(JSON.parse(text)),
  });
  const { clock } = createRealWorld({ logger: silentLogger });
  serveFeeds(socket as unknown as WebSocket, { clock, isReadOnly } as ConsoleContext, { count });
  return { sent, send: (message: object) => socket.emit("message", JSON.stringify(message)), socket };
}

const nextTurn = () => new Promise(setImmediate);

test("a live subscription of the console gets a final update if the server ends it, but not if the page unsubscribes", async () => {
  const { sent, send, socket } = open(false);
  for (const id of [1, 2]) send({ id, feed: "count", input: {} });
  await nextTurn();
  for (const id of [1, 2]) send({ id, taken: true });
  send({ id: 1, stop: true });
  send({ id: 2 });
  await nextTurn();
  assert.deepEqual(
    sent.map(({ state }) => state),
    ["begun", "begun", "stopped"],
  );
  socket.emit("close");
});

test("a read-only console refuses a live subscription that would write", () => {
  const { sent, send, socket } = open(true);
  send({ id: 1, feed: "count", input: {} });
  assert.equal(sent[0]?.error?.code, "READ_ONLY");
  socket.emit("close");
});
