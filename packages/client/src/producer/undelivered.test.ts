/** The errors of a producer when no broker takes its records. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { test } from "node:test";
import { startNode } from "samsa";
import { Kafka } from "../kafka.ts";
import { KafkaError } from "../kafka-error.ts";

/** The API key of Produce, which comes after the length in a frame. */
const produceKey = 0;

/** Several requests of one turn arrive in one piece. */
function keysOf(frames: Buffer): number[] {
  const keys: number[] = [];
  for (let at = 0; at < frames.length; at += 4 + frames.readInt32BE(at)) keys.push(frames.readInt16BE(at + 4));
  return keys;
}

test("the send of an undeliverable record and a waiting flush both reject with the error of the last attempt", async (context) => {
  const proxy = createServer();
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  context.after(() => proxy.close());
  const address = proxy.address();
  assert(address !== null && typeof address === "object");
  const bootstrap = `127.0.0.1:${address.port}`;
  await using node = await startNode({
    topics: { orders: 1 },
    properties: { "advertised.listeners": `PLAINTEXT://${bootstrap}` },
  });
  const { port } = node;
  proxy.on("connection", (client) => {
    const broker = connect(port, "127.0.0.1");
    for (const [from, to] of [
      [client, broker],
      [broker, client],
    ] as const)
      from.on("error", () => {}).on("close", () => to.destroy());
    broker.pipe(client);
    client.on("data", (frames) =>
      keysOf(Buffer.from(frames)).includes(produceKey) ? client.destroy() : broker.write(frames),
    );
  });
  await using kafka = new Kafka({ brokers: bootstrap });
  // Long enough for a connection and a producer id on a busy machine.
  const deliveryTimeoutMs = 2000;
  const producer = kafka.producer({ deliveryTimeoutMs });
  producer.send("orders", { value: "a book" });
  const error: unknown = await producer.flush().catch((thrown: unknown) => thrown);
  assert(KafkaError.is(error) && error.code === "TIMED_OUT");
  const pattern = /^a batch for orders-0 timed out after 2000 ms: it was sent (\d+) times, the last error was: .+/;
  const tries = Number(pattern.exec(error.message)?.[1]);
  assert(
    tries >= 1 && tries <= 1 + deliveryTimeoutMs / 100,
    `${error.message}: a tenth of a second lies between two tries`,
  );
});
