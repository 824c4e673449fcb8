/** A page gets only the rows that it lacks. Each of its requests goes to a new handler, as after a deploy. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { connectLive } from "./clients.ts";
import { createLiveHandler } from "./handler.ts";
import { knownRowsOf } from "./known-rows.ts";
import { createLiveQuery } from "./live-query.ts";
import { type LiveSource, realTimers } from "./protocol.ts";
import { decodeRequest } from "./requests.ts";
import { SharedQueries } from "./shared-queries.ts";

const textsOf = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, at) => `${prefix} ${at} ${"x".repeat(100)}`);

/** The query `newest` has as many of the texts as its input says. A handler does not notice later changes. */
function openChat(t: TestContext, texts: string[]) {
  const traffic = { requests: 0, sentBytes: 0, received: "" };
  const network = { renew: (): void => {} };
  const source: LiveSource = {
    follow(query, listener) {
      const rows = texts.slice(0, Number("input" in query && query.input)).map((text) => JSON.stringify([text]));
      listener({ view: "v", step: 1, completeMs: 0, columns: [["text", "plain"]], rows });
      return () => {};
    },
    read: () => assert.fail(),
    freshEpochs: () => assert.fail(),
  };
  const createHandler = () => {
    const queries = new SharedQueries(source, { ...realTimers, setTimer: () => ({ cancel() {} }) });
    const newest = (_: string, input: number) => createLiveQuery<{ text: string }>(queries, { name: "newest", input });
    return createLiveHandler({ authenticate: () => "ann", queries: { newest } });
  };
  const page = connectLive<ReturnType<typeof createHandler>>({
    url: "http://localhost",
    async fetch(url, init) {
      const handler = createHandler();
      const body = init.body as string;
      network.renew = handler.close;
      traffic.requests++;
      traffic.sentBytes += body.length;
      const response = await handler.fetch(new Request(url, { ...init, body }));
      const counting = new TransformStream({
        transform(chunk, controller) {
          traffic.received += Buffer.from(chunk).toString();
          controller.enqueue(chunk);
        },
      });
      return new Response(response.body?.pipeThrough(counting), response);
    },
  });
  t.after(() => [page.close(), network.renew()]);
  const shown: string[][] = [];
  /** Returns the traffic until the query has the current rows. */
  const load = async (count: number): Promise<typeof traffic> => {
    Object.assign(traffic, { requests: 0, sentBytes: 0, received: "" });
    const expected = texts.slice(0, count).join();
    await new Promise<void>((resolve) =>
      page.query("newest", count).subscribe((rows) => {
        shown.push(rows.map(({ text }) => text));
        if (shown.at(-1)?.join() === expected) resolve();
      }),
    );
    return { ...traffic };
  };
  return { page, network, load, shown };
}

const rowsIn = ({ received }: { received: string }): number => received.match(/x{100}/g)?.length ?? 0;

test("a higher limit sends only the further rows, and as many bytes beside ten times the rows", async (t) => {
  const bytes: number[] = [];
  for (const count of [100, 1000]) {
    const { load } = openChat(t, textsOf("message", 2000));
    await load(count);
    const more = await load(count + 50);
    assert.deepEqual([rowsIn(more), more.requests], [50, 1]);
    assert(more.sentBytes < 400 + 6 * count, `The request has ${more.sentBytes} bytes.`);
    bytes.push(more.received.length);
  }
  assert(bytes[1]! < 1.02 * bytes[0]!, `The responses have ${bytes} bytes.`);
});

test("after a renewal or with another input, a page gets only the rows that have changed meanwhile", async (t) => {
  for (const count of [50, 500]) {
    const texts = textsOf("message", 1000);
    const { load, network } = openChat(t, texts);
    await load(count);
    texts.splice(30, 1, ...textsOf("edited", 1));
    texts.splice(10, 2);
    texts.unshift(...textsOf("new", 3), ...texts.splice(20, 1));
    network.renew();
    assert.equal(rowsIn(await load(count)), 4);
    texts.splice(5, 1, ...textsOf("edited again", 1));
    assert.equal(rowsIn(await load(count - 10)), 2, "each of the two queries gets that row");
  }
});

test("a page with 10,000 rows names them in 8 KB, and gets the block of a changed row again", async (t) => {
  const texts = textsOf("message", 10_000);
  const { load, network } = openChat(t, texts);
  await load(10_000);
  texts.splice(5002, 1);
  texts.unshift(...textsOf("new", 1));
  network.renew();
  const renewal = await load(10_000);
  assert.equal(rowsIn(renewal), 8);
  assert(renewal.sentBytes < 8192, `The request has ${renewal.sentBytes} bytes.`);
});

test("known rows take only the room that the queries leave below a firewall's limit of 8 KB", async (t) => {
  const { page, load } = openChat(t, textsOf("message", 2000));
  page.query("newest", "0".repeat(5000) as never).subscribe(() => {});
  await load(1500);
  const more = await load(1550);
  assert(more.sentBytes < 8192 && rowsIn(more) < 60, `${more.sentBytes} bytes have got ${rowsIn(more)} rows.`);
});

test("a row with the hash of a known one is never shown as that one", async (t) => {
  const byHash = new Map<string, string>();
  let pair: [string, string] | undefined;
  for (let number = 0; pair === undefined; number++) {
    const text = Math.imul(number, 0x9e3779b1).toString(36);
    const { hashes } = knownRowsOf([JSON.stringify([text])], 0)!;
    if (byHash.has(hashes)) pair = [byHash.get(hashes)!, text];
    byHash.set(hashes, text);
  }
  const { load, shown } = openChat(t, pair);
  await load(1);
  assert.equal((await load(2)).requests, 2);
  assert.deepEqual(shown, [pair.slice(0, 1), pair]);
});

test("a page gets all rows after a reset", async (t) => {
  const { page, load } = openChat(t, textsOf("message", 20));
  await load(10);
  page.reset();
  assert.equal(rowsIn(await load(10)), 10);
});

test("a request with malformed known rows is refused", () => {
  for (const known of [null, { hashes: 1, blockRows: 1 }, { hashes: "", blockRows: 0 }, { hashes: "", blockRows: 0.5 }])
    assert.throws(() => decodeRequest({ add: [], known }), { code: "invalid" });
  assert.throws(() => decodeRequest({ add: [], known: { hashes: "0".repeat(8001), blockRows: 1 } }));
});
