/**
 * The three processes of the chat of `keys.ts`: the web server (`serve`, `cpuSeconds`), all pages (`open`, `receive`),
 * and the worker that writes the tokens (`write`). The tokens of each conversation are numbered, and the pages check that.
 *   tokens-work.ts BROKERS
 */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { importBundledClient, serveCalls } from "./client-process.ts";

export type TokenCalls = typeof calls;

interface Writing {
  readonly method: "send" | "append";
  readonly conversations: number;
  readonly tokensPerSecond: number;
  readonly tokens: number;
}

const { json, Kafka } = await importBundledClient();
const kafka = new Kafka({ brokers: process.argv[2]! });
const chats = kafka.topic("chats", { value: json<{ type: string; text: string; n: number }>(), keyed: true });
const pagesOpenedAtOnce = 100;
/** For each conversation, the offset of its last token. */
const lastOffsets: Promise<number | null>[] = [];
let written = 0;
let received = 0;

const keyOf = (conversation: number): string => `conversation-${conversation}`;

/** A plain socket leaves more CPU for the measured processes than an HTTP client. Resolves with the first token. */
function openPage(port: number, conversation: number): Promise<void> {
  const begun = Promise.withResolvers<void>();
  const socket = connect(port, "127.0.0.1").setEncoding("latin1");
  socket.write(`GET /${keyOf(conversation)} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n`);
  let [rest, expected] = ["", 0];
  socket.on("data", (chunk: string) => {
    const text = rest + chunk;
    for (const [, number] of text.matchAll(/"n":(\d+)\}\n/g)) {
      assert.equal(Number(number), expected++);
      if (expected === 1) begun.resolve();
      else received++;
    }
    rest = text.slice(text.lastIndexOf("\n") + 1);
  });
  return begun.promise;
}

function writeToken({ method, conversations }: Writing): void {
  const conversation = written % conversations;
  const [key, value] = [
    keyOf(conversation),
    { type: "token", text: " word", n: Math.floor(written++ / conversations) + 1 },
  ];
  lastOffsets[conversation] =
    method === "send"
      ? Promise.resolve(chats.send({ key, value })).then(({ offset }) => offset)
      : lastOffsets[conversation]!.then(async (after) => (await chats.append(key, [value], { after })).offset);
}

const calls = {
  /** Resolves with the port. */
  async serve(): Promise<number> {
    const server = createServer((request, response) => chats.respond(request, response, request.url!.slice(1)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    return (server.address() as AddressInfo).port;
  },

  async cpuSeconds(): Promise<number> {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  },

  async open({ port, conversations }: { port: number; conversations: number }): Promise<void> {
    for (let first = 0; first < conversations; first += pagesOpenedAtOnce)
      await Promise.all(Array.from({ length: pagesOpenedAtOnce }, (_, index) => openPage(port, first + index)));
  },

  /** Resolves when the pages have got that many further tokens. */
  async receive(tokens: number): Promise<void> {
    while (received < tokens) await sleep(2);
    received -= tokens;
    assert.equal(received, 0);
  },

  /** Gives each conversation the token 0, by which its page knows that it is connected. */
  async begin(conversations: number): Promise<void> {
    const value = { type: "token", text: "", n: 0 };
    for (let conversation = 0; conversation < conversations; conversation++)
      lastOffsets.push(chats.append(keyOf(conversation), [value], { after: null }).then(({ offset }) => offset));
    await Promise.all(lastOffsets);
  },

  /** The conversations take turns, and each millisecond gets its share of the tokens. */
  async write(writing: Writing): Promise<void> {
    const startedMs = performance.now();
    for (let done = 0; done < writing.tokens; await sleep(1)) {
      const due = Math.min(writing.tokens, ((performance.now() - startedMs) / 1000) * writing.tokensPerSecond);
      for (; done < due; done++) writeToken(writing);
    }
    await Promise.all(lastOffsets);
  },
};

await serveCalls(calls);
