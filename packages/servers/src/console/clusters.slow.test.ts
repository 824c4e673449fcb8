/** Several clusters on one page: each has its own path, and one that is down does not delay the others. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { callCommand } from "@samsa/commands/testing";
import { startNode } from "samsa";
import { allClusterCommands } from "samsa/cluster-commands";

const password = "nobody-may-see-this";

function directoryWith(files: Readonly<Record<string, string | Buffer>>): Disposable & { readonly path: string } {
  const path = mkdtempSync(join(tmpdir(), "samsa-clusters-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(path, name), text);
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true }) };
}

async function serve(file: string, ...options: string[]): Promise<AsyncDisposable & { readonly address: string }> {
  const interrupted = Promise.withResolvers<void>();
  const served = Promise.withResolvers<string>();
  const onLine = (line: string): void => {
    const [, found] = /^The console is at (.*)$/.exec(line) ?? [];
    if (found !== undefined) served.resolve(found);
  };
  const words = ["console", "--port", "0", "--clusters", file, ...options];
  const calling = callCommand({ onLine, interrupted: interrupted.promise }, words, allClusterCommands);
  return {
    address: await served.promise,
    async [Symbol.asyncDispose]() {
      interrupted.resolve();
      await calling;
    },
  };
}

test("each cluster has its own console URL, and an unreachable cluster does not block the other clusters", async () => {
  await using node = await startNode({ users: { shop: password }, topics: { orders: 1 } });
  const login = `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=x required username="shop" password="${password}";\n`;
  using directory = directoryWith({
    "clusters.properties": "shop=shop.properties\nfar\\ away=far.properties\nÅbo=far.properties\n",
    "shop.properties": `bootstrap.servers=${node.bootstrapServers}\n${login}`,
    // Nothing listens at the first port of this machine.
    "far.properties": "bootstrap.servers=127.0.0.1:1\n",
  });
  await using page = await serve(join(directory.path, "clusters.properties"));
  const { address } = page;
  const request = async (cluster: string, operation: string) => {
    const headers = { "content-type": "application/json", origin: address };
    const options = { method: "POST", headers, body: "{}" };
    const text = await (await fetch(`${address}/clusters/${cluster}/api/${operation}`, options)).text();
    assert(!text.includes(password));
    return JSON.parse(text);
  };
  const waiting = request("far%20away", "listTopics");
  const { result } = await request("shop", "listTopics");
  assert(result.some(({ name }: { name: string }) => name === "orders"));
  assert.deepEqual((await request("far%20away", "visitor")).result.clusters, {
    names: ["shop", "far away", "Åbo"],
    here: "far away",
  });
  assert.equal((await request("shop", "describeConsole")).result.loginFile, "shop.properties");
  const redirected = async (path: string) => (await fetch(address + path)).url.slice(address.length);
  assert.equal(await redirected("/topics/orders?at=3"), "/clusters/shop/topics/orders?at=3");
  assert.equal(await redirected("/clusters/far%20away"), "/clusters/far%20away/");
  assert.equal((await fetch(`${address}/clusters/nothing`)).status, 404);
  await page[Symbol.asyncDispose]();
  await waiting.catch(() => {});
});

test("console users log in to each cluster separately and stay logged in to the other clusters", async () => {
  await using node = await startNode({ users: { shop: password, store: password } });
  const reached = `bootstrap.servers=${node.bootstrapServers}\nsecurity.protocol=SASL_PLAINTEXT\n`;
  using directory = directoryWith({ clusters: "one=one\ntwo=two\n", one: reached, two: reached });
  await using page = await serve(join(directory.path, "clusters"), "--sign-in");
  const cookies: string[] = [];
  const request = async (cluster: string, operation: string, input: object = {}) => {
    const headers = { "content-type": "application/json", origin: page.address, cookie: cookies.join("; ") };
    const options = { method: "POST", headers, body: JSON.stringify(input) };
    const response = await fetch(`${page.address}/clusters/${cluster}/api/${operation}`, options);
    for (const cookie of response.headers.getSetCookie()) cookies.push(cookie.split(";")[0] ?? "");
    const { result } = (await response.json()) as {
      readonly result: { readonly name?: string; readonly refusal?: null };
    };
    return result;
  };
  assert.deepEqual(await request("one", "signIn", { name: "shop", password }), { refusal: null });
  assert.equal((await request("two", "visitor")).name, null);
  assert.deepEqual(await request("two", "signIn", { name: "store", password }), { refusal: null });
  assert.deepEqual([(await request("one", "visitor")).name, (await request("two", "visitor")).name], ["shop", "store"]);
});

test("the console rejects a clusters file that names no cluster, or has an invalid cluster entry", async () => {
  using directory = directoryWith({
    ...{ empty: "", lost: "a=b.properties\n", bare: "a=bare\n", dots: "..=empty\n", token: "a=login\n" },
    ...{ space: "far away=bare\n", old: Buffer.from("\xc5bo=bare\n", "latin1") },
    login: "bootstrap.servers=localhost\nbasic.auth.user.info=shop:secret\n",
  });
  for (const [file, sentence] of [
    ["empty", /names no cluster/],
    ["lost", /b\.properties cannot be read/],
    ["bare", /has no bootstrap\.servers/],
    ["dots", /is not a valid cluster name/],
    ["space", /needs a backslash in .*: far\\ away=bare/],
    ["old", /is not valid UTF-8/],
    ["token", /basic\.auth\.user\.info in .* is not supported/],
  ] as const) {
    const words = ["console", "--port", "0", "--clusters", join(directory.path, file)];
    const { code, stderr } = await callCommand({}, words, allClusterCommands);
    assert.equal(code, 1);
    assert.match(stderr, sentence);
  }
});
