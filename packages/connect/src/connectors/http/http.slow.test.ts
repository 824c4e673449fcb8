/** Records to a web service, and from senders of webhooks, with servers on this machine. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { after, before, test } from "node:test";
import { freePort } from "@samsa/env/free-ports";
import { type RunningNode, startNode } from "samsa";
import { openTestWorker, waitUntil } from "../../testing/open-worker.ts";

let node: RunningNode;
before(async () => {
  node = await startNode();
});
after(() => node.stop());

interface Received {
  readonly method: string | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** `respond` returns the status. `retryAfter` returns that header of a 429. */
async function openService(respond: (request: Received) => number, retryAfter = (): string => "0") {
  const received: Received[] = [];
  const server = createServer(async (request, response) => {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk);
    const { method, headers } = request;
    const each = { method, headers, body: Buffer.concat(chunks).toString() };
    received.push(each);
    const status = respond(each);
    response
      .writeHead(status, { 307: { location: "/elsewhere" }, 429: { "retry-after": retryAfter() } }[status] ?? {})
      .end(status < 300 ? "" : `no ${status}`);
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    received,
    keys: () => received.map(({ headers }) => String(headers["idempotency-key"]).replace(/\/[^/]*$/, "")),
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await once(server, "close");
    },
  };
}

test("the HTTP sink sends each record with an idempotency key, and retries outages but not rejections", async () => {
  const outages = [401, 503];
  await using service = await openService(({ body }) => {
    if (body === "bad") return 422;
    return body === "third" ? (outages.pop() ?? 200) : 200;
  });
  await using opened = await openTestWorker(node.bootstrapServers);
  const producer = opened.kafka.producer();
  for (const value of ["first", "bad", "third", '{"id":4}']) await producer.send("calls", { value });
  await opened.worker.configure("calls", {
    "connector.class": "http",
    topics: "calls",
    url: `http://shop:pass%20word@${service.host}/calls`,
    method: "put",
    headers: "X-Tenant: 5 | Accept: text/plain",
    "errors.tolerance": "all",
    "errors.deadletterqueue.topic.name": "calls-letters",
  });
  assert.deepEqual(await opened.read("calls-letters", 1), [{ key: null, value: "bad" }]);
  await waitUntil(opened.kafka, () => service.received.some(({ body }) => body === '{"id":4}'));
  const locations = [0, 1, 2, 2, 2, 3].map((offset) => `calls/0/${offset}`);
  assert.deepEqual(service.keys(), locations);
  const [first, last] = [service.received[0], service.received.at(-1)];
  assert.equal(first?.method, "PUT");
  assert.equal(first?.headers.authorization, `Basic ${Buffer.from("shop:pass word").toString("base64")}`);
  assert.equal(first?.headers["x-tenant"], "5");
  assert.equal(first?.headers["content-type"], "text/plain; charset=utf-8");
  assert.equal(last?.headers["content-type"], "application/json");
  await opened.worker.delete("calls");
});

test("the HTTP sink honors Retry-After, reports the cause and resumes at the rejected record", async () => {
  let quota = 2;
  const headers = ["600", "Fri, 01 Jan 2100 00:00:00 GMT", "1"];
  await using service = await openService(
    () => (quota-- > 0 ? 200 : 429),
    () => headers[0] ?? "",
  );
  await using opened = await openTestWorker(node.bootstrapServers);
  const { worker, kafka } = opened;
  await kafka.producer().send(
    "quota",
    ["a", "b", "c", "d", "e", "f", "g"].map((value) => ({ value })),
  );
  await worker.configure("quota", { "connector.class": "http", topics: "quota", url: `http://${service.host}` });
  for (const seconds of [600, 86_400, 1]) {
    const trace = `${service.host} responded with 429: no 429\nThe request is retried in ${seconds} s.`;
    await waitUntil(kafka, () => worker.storage.statuses.tasks("quota").get(0)?.trace === trace);
    assert.equal(worker.storage.statuses.tasks("quota").get(0)?.state, "RESTARTING");
    headers.shift();
    quota = 2;
    if (seconds > 1) await worker.restartTask("quota", 0);
  }
  await opened.reaches("quota", "RUNNING", 0);
  assert.equal(service.received.map(({ body }) => body).join(""), "abccdeefgg");
  await worker.delete("quota");
});

test("an HTTP sink whose endpoint is down is not RUNNING until a request succeeds", async () => {
  const url = `http://127.0.0.1:${await freePort()}`;
  await using opened = await openTestWorker(node.bootstrapServers);
  await opened.kafka.producer().send("down", { value: "first" });
  await opened.worker.configure("down", { "connector.class": "http", topics: "down", url });
  await opened.reaches("down", "RESTARTING", 0);
  assert.match(opened.worker.storage.statuses.tasks("down").get(0)?.trace ?? "", /cannot be reached.*ECONNREFUSED/);
  await opened.worker.delete("down");
});

test("an HTTP sink batch lists each record's topic, partition and offset; a rejected batch is split in half", async () => {
  await using service = await openService(({ body }) => (body.includes("bad") ? 400 : 200));
  await using opened = await openTestWorker(node.bootstrapServers);
  const values = ["a", "b", "bad", "d", "e"];
  await opened.kafka.producer().send(
    "lists",
    values.map((value) => ({ key: `key ${value}`, value })),
  );
  await opened.worker.configure("lists", {
    "connector.class": "http",
    topics: "lists",
    url: `http://${service.host}`,
    "batch.size": "10",
    format: "record",
    "errors.tolerance": "all",
  });
  const taken = () =>
    service.received
      .filter(({ body }) => !body.includes("bad"))
      .flatMap(({ body }) => JSON.parse(body) as { offset: number; key: string; value: string; id: string }[]);
  await waitUntil(opened.kafka, () => taken().length === 4);
  assert.deepEqual(
    taken().map(({ offset, key, value }) => [offset, key, value]),
    [0, 1, 3, 4].map((offset) => [offset, `key ${values[offset]}`, values[offset]]),
  );
  assert.ok(taken().every(({ id, offset }) => id.startsWith(`lists/0/${offset}/`)));
  assert.equal(service.keys()[0], "lists/0/0-4");
  await opened.worker.delete("lists");
});

test("the HTTP sink does not follow redirects, and rejects an invalid URL or header without echoing it", async () => {
  await using service = await openService(() => 307);
  await using opened = await openTestWorker(node.bootstrapServers);
  await opened.kafka.producer().send("moved", { value: "first" });
  const config = { "connector.class": "http", topics: "moved", url: `http://${service.host}/here` };
  for (const wrong of [{ url: "localhost:80/s3cret" }, { headers: "s3cret" }])
    await assert.rejects(opened.worker.configure("moved", { ...config, ...wrong }), ({ message }: Error) => {
      assert.match(message, /The value is not a/);
      assert.doesNotMatch(message, /s3cret/);
      return true;
    });
  await opened.worker.configure("moved", config);
  await waitUntil(opened.kafka, () => service.received.length === 2);
  assert.deepEqual(service.keys(), ["moved/0/0", "moved/0/0"]);
  assert.deepEqual(
    service.received.map(({ body }) => body),
    ["first", "first"],
  );
  await opened.worker.delete("moved");
});

test("the webhook source responds after the record is committed, and explains invalid requests", async () => {
  await using opened = await openTestWorker(node.bootstrapServers);
  await opened.kafka.admin().topics.create([{ name: "events", configs: { "max.message.bytes": "1000" } }]);
  const port = await freePort();
  const config = {
    "connector.class": "webhook",
    port: String(port),
    path: "/events",
    topic: "events",
    secret: "s3cret",
  };
  await opened.worker.configure("events", { ...config, key: "id", headers: "X-Kind", "body.bytes.max": "50000" });
  await opened.reaches("events", "RUNNING", 0);
  const post = async (body: string, headers: Readonly<Record<string, string>> = {}, path = "/events") => {
    const init = { method: "POST", body, headers: { authorization: "Bearer s3cret", "x-kind": "order", ...headers } };
    const response = await fetch(`http://127.0.0.1:${port}${path}`, init);
    return [response.status, await response.text()] as const;
  };
  const firstBody = '{"id":"a","count":12345678901234567890}';
  let first: readonly [number, string] | undefined;
  // The port opens only after the task has begun.
  while (first === undefined) first = await post(firstBody).catch(() => undefined);
  assert.deepEqual(first, [200, ""]);
  assert.deepEqual(await opened.read("events", 1), [{ key: "a", value: firstBody }]);
  const basic = `Basic ${Buffer.from("hook:s3cret").toString("base64")}`;
  const statuses = [
    await post('{"id":"b"}', { authorization: basic }, "/events?source=shop"),
    await post('{"id":"c"}', { authorization: "Bearer s3cre" }),
    await post('{"id":"c"}', {}, "/other"),
    await post("{"),
    await post("{}"),
    await post(`{"id":"c","text":"${"x".repeat(2000)}"}`),
    await post("[".repeat(20_000) + "]".repeat(20_000)),
    await post(`{"id":"e","toString":${"[".repeat(20_000)}${"]".repeat(20_000)}}`),
    await post("x".repeat(60_000)),
    await post('{"id":"d"}'),
  ];
  assert.deepEqual(
    statuses.map(([status]) => status),
    [200, 401, 404, 400, 400, 400, 400, 400, 413, 200],
  );
  assert.match(statuses[3]?.[1] ?? "", /not JSON/);
  const records = await opened.read("events", 3);
  assert.deepEqual(
    records.map(({ key }) => key),
    ["a", "b", "d"],
  );
  await opened.worker.delete("events");
});

test("the webhook source verifies signatures and releases its port when it is reconfigured", async () => {
  await using opened = await openTestWorker(node.bootstrapServers);
  const port = await freePort();
  const config = {
    "connector.class": "webhook",
    port: String(port),
    topic: "signed",
    secret: "s3cret",
    format: "text",
  };
  const sign = (body: string) => createHmac("sha256", "s3cret").update(body);
  const post = async (body: string, signature: string, type = "text/plain"): Promise<number> => {
    const headers = { "x-signature": signature, "x-other": signature, "content-type": type };
    try {
      return (await fetch(`http://127.0.0.1:${port}`, { method: "POST", body, headers })).status;
    } catch {
      return post(body, signature, type);
    }
  };
  for (const header of ["X-Signature", "X-Other"]) {
    await opened.worker.configure("signed", { ...config, "signature.header": header });
    assert.equal(await post(`hex ${header}`, `sha256=${sign(`hex ${header}`).digest("hex")}`), 200);
  }
  assert.equal(await post("base64", sign("base64").digest("base64")), 200);
  assert.equal(await post("changed", sign("change").digest("hex")), 401);
  assert.equal(await post("unsigned", ""), 401);
  const stripe = { "signature.header": "X-Other", "signature.scheme": "stripe", "secret.alternatives": "old, s3cret" };
  await opened.worker.configure("signed", { ...config, ...stripe, secret: "new", format: "form" });
  const seconds = Math.round(opened.kafka.cluster.world.clock.nowMs() / 1000);
  const postAt = (time: number, type?: string) =>
    post("a=1+2", `t=${time},v1=${sign(`${time}.a=1+2`).digest("hex")}`, type);
  await waitUntil(opened.kafka, async () => (await postAt(seconds)) === 200);
  assert.equal(await postAt(seconds - 400), 401);
  for (const type of ["multipart/form-data; boundary=x", "application/json"])
    assert.equal(await postAt(seconds, type), 400);
  const records = await opened.read("signed", 4);
  assert.deepEqual(
    records.map(({ value }) => value),
    ["hex X-Signature", "hex X-Other", "base64", '{"a":"1 2"}'],
  );
  await opened.worker.delete("signed");
});

test("the webhook source keeps a byte order mark in a text, and reads headers and the secret as UTF-8", async () => {
  await using opened = await openTestWorker(node.bootstrapServers);
  const port = await freePort();
  const config = { "connector.class": "webhook", port: String(port), topic: "texts", format: "text" };
  await opened.worker.configure("texts", { ...config, secret: "sécret", headers: "X-Utf8,X-Latin1" });
  // `fetch` sends one byte for each character.
  const inUtf8 = (text: string): string => Buffer.from(text).toString("latin1");
  const headers = { authorization: inUtf8("Bearer sécret"), "x-utf8": inUtf8("Łódź"), "x-latin1": "Jörg" };
  const post = (): Promise<Response> =>
    fetch(`http://127.0.0.1:${port}`, { method: "POST", body: "\ufeffa", headers }).catch(post);
  assert.equal((await post()).status, 200);
  await using consumer = opened.kafka.consumer({ topics: "texts", from: "earliest", until: "end" });
  const texts: unknown[] = [];
  for await (const { value, headers } of consumer) texts.push(value, headers["X-Utf8"], headers["X-Latin1"]);
  assert.deepEqual(texts.map(String), ["\ufeffa", "Łódź", "Jörg"]);
  await opened.worker.delete("texts");
});
