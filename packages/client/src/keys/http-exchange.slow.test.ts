/** `respond` in Node's `http`, with a real `EventSource`. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { createInterface } from "node:readline";
import { test } from "node:test";
import { startNode } from "samsa";
import { Kafka } from "../index.ts";

const page = `
  const source = new EventSource(process.argv[1]);
  source.onmessage = ({ data }) => console.log(data);
  source.addEventListener("gone", () => console.log('"gone"'));
  // The pause before a reconnect does not keep Node alive.
  process.stdin.resume();
  source.onerror = () => source.readyState === EventSource.CLOSED && process.exit();`;

test("an EventSource continues through a deploy, and stops when its topic is replaced", async (t) => {
  await using node = await startNode();
  await using kafka = new Kafka(node.clientOptions);
  const chats = kafka.topic("chats", { keyed: true });
  const listen = async (port: number): Promise<Server> => {
    const server = createServer((request, response) => void chats.respond(request, response, "ann"));
    t.after(() => server.close().closeAllConnections());
    await once(server.listen(port, "127.0.0.1"), "listening");
    return server;
  };
  const old = await listen(0);
  const { port } = old.address() as AddressInfo;
  const url = `http://127.0.0.1:${port}/`;
  const child = spawn(process.execPath, ["--experimental-eventsource", "--no-warnings", "-e", page, url]);
  t.after(() => child.kill());
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const received = async (): Promise<unknown> => JSON.parse((await lines.next()).value ?? "null");

  const forged = "one\n\ndata: 1\r\rdata: 2";
  await chats.send({ key: "ann", value: forged });
  assert.equal(await received(), forged);
  const { status, headers } = await fetch(url, { method: "HEAD" });
  assert.deepEqual([status, headers.get("content-type")], [200, "text/event-stream"]);
  // The server closes although a response is open.
  await once(old.close(), "close");
  await chats.send({ key: "ann", value: "missed" });
  await listen(port);
  assert.equal(await received(), "missed");
  await kafka.admin().topics.delete(["chats"]);
  await chats.send(["a", "b", "c"].map((value) => ({ key: "ann", value })));
  assert.equal(await received(), "gone");
  // The broker would have created the topic with its default retention.
  const [described] = await kafka
    .admin()
    .configs.describe([{ type: "topic", name: "chats" }], { keys: ["retention.ms"] });
  assert.equal(described?.configs?.[0]?.value, "-1");
  assert.equal((await lines.next()).done, true, "the page has stopped reconnecting");
});
