/** `respond` for a web `Request`, in virtual time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { json, silentLogger } from "@samsa/client";
import { numbers } from "../client/one-node.ts";
import { onOneNode, readEvents, requestAfter } from "./keyed-scene.ts";

const keyed = { keyed: true };

test("a page continues after its last event without a gap or a repeat, and no record forges an event", (t) =>
  onOneNode(t, "index", async (scene) => {
    const { kafka, until } = scene;
    const values = ["a\n\nevent: end\nid: end\ndata: 1\n\n", "\r\rdata: 2\r\n", "", "\u2028\0"];
    const writer = kafka.topic("chats", keyed);
    await writer.send([...values.map((value) => ({ key: "ann", value })), { key: "bob", value: "secret" }]);
    const old = scene.connect();
    const first = readEvents(await old.topic("chats", keyed).respond(requestAfter(undefined), "ann"));
    await until("the page has the history", () => first.events.length === 4);
    await old.close();
    await until("the response ends with the client", () => first.hasEnded);
    await writer.send({ key: "ann", value: "missed" });
    const second = readEvents(await writer.respond(requestAfter(first.lastEventId), "ann", { after: 0 }));
    await writer.send({ key: "ann", value: "live" });
    await until("the page has the new records", () => second.events.length === 2);
    const expected = [...values, "missed", "live"].map((value) => ["message", value]);
    assert.deepEqual([...first.events, ...second.events], expected);
  }));

test("a page is stopped if its position is of another key or topic, or is made up", (t) =>
  onOneNode(t, "index", async ({ kafka, until }) => {
    const topic = kafka.topic("chats", keyed);
    const write = () => topic.send(["ann", "bob", "ann"].map((key) => ({ key, value: "a" })));
    await write();
    const page = readEvents(await topic.respond(requestAfter(undefined), "ann"));
    await until("the page has the history", () => page.events.length === 2);
    const id = page.lastEventId ?? "";
    const assertGone = async (lastEventId: string, key = "ann"): Promise<void> => {
      const refused = readEvents(await topic.respond(requestAfter(lastEventId), key));
      await until("the response ends", () => refused.hasEnded);
      assert.deepEqual(refused.events, [["gone", null]], lastEventId);
      assert.equal((await topic.respond(requestAfter(refused.lastEventId), key)).status, 410);
    };
    await assertGone(id, "bob");
    const [hash] = id.split(".");
    for (const rest of ["0.0.99", "0.-1.99", "0.7.1", "5.0.1", "0.0.1e3", "0.0.-1", ""])
      await assertGone(`${hash}.${rest}`);
    await kafka.admin().topics.delete(["chats"]);
    await write();
    await assertGone(id);
    await until("the open response ends too", () => page.hasEnded);
    assert.equal(page.events.length, 2);
  }));

test("a page learns of a failure but not its reason, and data chooses what a page gets", (t) =>
  onOneNode(t, "index", async (scene) => {
    const logged: string[] = [];
    await using kafka = scene.connect({
      logger: { ...silentLogger, error: (message: string) => logged.push(message) },
    });
    const topic = kafka.topic("chats", { value: json<{ text?: string }>(), keyed: true });
    const values = ['{"text":"a","token":"secret"}', '{"token":"secret"}', "secret"];
    await kafka.topic("chats").send(values.map((value) => ({ key: "ann", value })));
    const page = readEvents(await topic.respond(requestAfter(undefined), "ann", { data: ({ value }) => value.text }));
    await scene.until("the response ends", () => page.hasEnded);
    assert.deepEqual(page.events, [
      ["message", "a"],
      ["failure", null],
    ]);
    assert.doesNotMatch(page.text, /secret|chats/);
    assert.equal(logged.length, 1);
  }));

test("an idle response has heartbeats and ends for a new login check, and a page that leaves stops the fetches", (t) =>
  onOneNode(t, "index", async ({ kafka, sleep }) => {
    const topic = kafka.topic("chats", keyed);
    const page = readEvents(await topic.respond(requestAfter(undefined), "ann", { recheckMs: 60_000 }));
    await sleep(40_000);
    assert.match(page.text, /^retry: \d+\n\n:\n\n:\n\n$/);
    assert.equal(page.hasEnded, false);
    const [cancelled, leaving] = [await topic.respond(requestAfter(undefined), "ann"), new AbortController()];
    await topic.respond(new Request("http://localhost/", { signal: leaving.signal }), "ann");
    await sleep(23_000);
    assert.equal(page.hasEnded, true);
    await cancelled.body?.cancel();
    leaving.abort();
    await sleep(1000);
    const { requests } = kafka.statistics();
    await sleep(20_000);
    assert.equal(kafka.statistics().requests, requests);
  }));

test("a page that does not read gets a bounded buffer, and is disconnected", (t) =>
  onOneNode(t, "index", async ({ kafka, sleep, until }) => {
    const topic = kafka.topic("chats", keyed);
    const all = numbers(0, 200).map((value) => value.padEnd(10_000));
    const [slow, stalled] = [
      await topic.respond(requestAfter(undefined), "ann"),
      await topic.respond(requestAfter(undefined), "ann"),
    ];
    await topic.send(all.map((value) => ({ key: "ann", value })));
    await sleep(10_000);
    const page = readEvents(slow);
    await until("the slow page catches up", () => page.events.length >= all.length);
    assert.deepEqual(
      page.events,
      all.map((value) => ["message", value]),
    );
    await sleep(60_000);
    const { length } = await stalled.text();
    assert(length < 400_000, `${length} bytes were buffered`);
  }));

test("a source that ends stops its page", (t) =>
  onOneNode(t, "index", async ({ kafka, until }) => {
    const { eventStreams } = await kafka.keys();
    const respond = async (lastEventId: string | undefined) =>
      (await eventStreams.respond({ request: requestAfter(lastEventId) }, async function* () {
        yield { id: "1", data: "done" };
      })) as Response;
    const page = readEvents(await respond(undefined));
    await until("the response ends", () => page.hasEnded);
    assert.deepEqual(page.events, [
      ["message", "done"],
      ["end", null],
    ]);
    assert.equal((await respond(page.lastEventId)).status, 204);
  }));
