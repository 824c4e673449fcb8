/** Live queries in many tabs of one browser, and the React hook in its development build. The test is the database. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { after, type TestContext, test } from "node:test";
import { run } from "@samsa/interop-tests/processes";
import { build } from "esbuild";
import type { Page } from "playwright-core";
import { library } from "../../../packages/samsa/tools/library.mjs";
import { createLiveHandler } from "../../../packages/sql/src/live-client/handler.ts";
import {
  createLiveQuery,
  eventStreamHeaders,
  OpenStreams,
  RetainedRows,
  realTimers,
  SharedQueries,
} from "../../../packages/sql/src/live-client/internals.ts";
import type { LiveSource } from "../../../packages/sql/src/live-client/protocol.ts";
import { launchBrowser } from "./browser.ts";

const { outputFiles } = await build({
  stdin: {
    resolveDir: import.meta.dirname,
    loader: "jsx",
    contents: `import { Activity, StrictMode, useState } from "react";
      import { createRoot } from "react-dom/client";
      import { connectLive, connectSql } from "samsa/live";
      import { useLiveQuery } from "samsa/react";
      const search = new URLSearchParams(location.search);
      window.user = search.get("user");
      window.app = connectLive({ url: search.get("url"), headers: () => ({ authorization: user }), together: true });
      const db = search.get("url").endsWith("/sql") && connectSql({ url: "/sql", headers: () => ({ authorization: user }) });
      const ofSql = () => search.get("url").endsWith("/built/sql") ? db.live({ sql: user, params: [] }) : db.live([user]);
      function Rows({ getInput }) {
        const { rows, status } = useLiveQuery(db ? ofSql() : app.query("version", getInput()));
        return <p>{status + rows.map(({ text }) => " " + text)}</p>;
      }
      function Screen() {
        const [mode, setMode] = useState("visible");
        const [rows, setRows] = useState(<Rows getInput={() => 0} />);
        Object.assign(window, { setMode, setInput: (getInput) => setRows(<Rows getInput={getInput} />) });
        const follow = ({ clientX }) => setInput(() => ({ clientX }));
        return <main style={{ height: 500 }} onMouseMove={follow}><Activity mode={mode}>{rows}</Activity></main>;
      }
      createRoot(document.querySelector("div")).render(<StrictMode><Screen /></StrictMode>);
      window.shown = [];
      new MutationObserver(() => {
        const line = document.querySelector("p");
        if (line.checkVisibility() && line.textContent !== shown.at(-1)) shown.push(line.textContent);
      }).observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });`,
  },
  alias: { "samsa/live": library.live, "samsa/react": library.react },
  ...{ bundle: true, write: false, jsx: "automatic" },
});
const html = `<!doctype html><meta charset="utf-8"><div></div><script>${outputFiles?.[0]?.text}</script>`;
const browser = await launchBrowser();
after(() => browser.close());

/** Each user's query has one row with their name and the version. One with the input `clientX` never loads. */
async function openSite(t: TestContext, server: Server = createServer(), scheme = "http") {
  const feeds = new Set<() => void>();
  const site = { version: 1, streams: new Set<string>(), shortPolls: 0 };
  const source: LiveSource = {
    follow(query, listener) {
      const { name, input } = "sql" in query ? { name: query.sql[0], input: 0 } : query;
      const feed = (): void => {
        const [step, rows] = [site.version, [JSON.stringify([`${name} ${site.version}`])]];
        const form = "sql" in query && query.exact ? "exact" : "plain";
        listener({ view: "v", step, completeMs: 0, epochs: [step, step], columns: [["text", form]], rows });
      };
      if (Object(input).clientX === undefined) feed();
      feeds.add(feed);
      return () => feeds.delete(feed);
    },
    read: () => assert.fail(),
    freshEpochs: async (queries) => queries.map(() => site.version),
  };
  const queries = new SharedQueries(source, realTimers);
  const handler = createLiveHandler({
    authenticate: ({ headers }) => headers.get("authorization"),
    queries: { version: (name, input: unknown) => createLiveQuery(queries, { name, input }) },
  });
  server.on("request", async (request: IncomingMessage, response: ServerResponse) => {
    response.setHeader("access-control-allow-origin", "*");
    response.setHeader("access-control-allow-headers", "authorization, content-type");
    if (!request.url?.endsWith("/live") || request.method !== "POST") return response.end(html);
    const [body, user] = [JSON.parse(await text(request)), request.headers.authorization ?? ""];
    if (body.short) site.shortPolls++;
    else site.streams.add(user);
    if (!body.short) response.once("close", () => site.streams.delete(user));
    if (request.url === "/live") return handler.node(Object.assign(request, { body }), response);
    const ending = new AbortController();
    response.once("close", () => ending.abort()).writeHead(200, eventStreamHeaders);
    const stream = new OpenStreams(source, realTimers, new RetainedRows()).open("stream", body, ending.signal);
    for (let piece = await stream.next(); piece !== undefined; piece = await stream.next()) response.write(piece);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const context = await browser.newContext({ ignoreHTTPSErrors: true });
  const errors: string[] = [];
  context.on("weberror", (error) => errors.push(String(error.error())));
  context.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  t.after(async () => {
    await context.close();
    for (const each of [handler, queries, server]) each.close();
    assert.deepEqual(errors, []);
  });
  const openTab = async (user: string, { pageOrigin = origin, path = "/live" } = {}): Promise<Page> => {
    const tab = await context.newPage();
    await tab.goto(`${pageOrigin}/?user=${user}&url=${origin}${path}`);
    await shows(tab, `live ${user} ${site.version}`);
    return tab;
  };
  const commit = (): void => {
    site.version++;
    for (const feed of feeds) feed();
  };
  const until = (check: () => void): Promise<void> => t.waitFor(check, { timeout: 30_000 });
  const streamsAre = (users: string): Promise<void> =>
    until(() => assert.equal([...site.streams].sort().join(""), users));
  return { site, origin, errors, openTab, commit, until, streamsAre };
}

const shows = (tab: Page, line: string): Promise<void> => tab.getByText(line, { exact: true }).waitFor();

test("eight tabs of different users stay current on HTTP/1.1, and leave connections for other requests", async (t) => {
  const { site, openTab, commit, streamsAre } = await openSite(t);
  const tabs = new Map<string, Page>();
  for (const user of "abcd") tabs.set(user, await openTab(user));
  assert.equal(site.shortPolls, 0, "four tabs stream");
  for (const user of "efgh") tabs.set(user, await openTab(user));
  await streamsAre("efgh");
  const [first, last] = [tabs.get("a") as Page, tabs.get("h") as Page];
  while (site.version < 3) {
    commit();
    await first.evaluate("app.caughtUp()");
    assert.equal(await first.innerText("p"), `live a ${site.version}`);
    for (const [user, tab] of tabs) await shows(tab, `live ${user} ${site.version}`);
    assert(
      await last.evaluate("fetch('/send', { method: 'POST', signal: AbortSignal.timeout(5000) }).then(({ ok }) => ok)"),
    );
  }
  for (const [user, tab] of tabs)
    assert.deepEqual(await tab.evaluate("shown"), ["loading", ...[1, 2, 3].map((each) => `live ${user} ${each}`)]);
  await first.evaluate("dispatchEvent(new Event('focus'))");
  await streamsAre("afgh");
  // All tabs of a headless browser are visible.
  await last.evaluate(`Object.defineProperty(document, "hidden", { value: true });
    document.dispatchEvent(new Event("visibilitychange"))`);
  await streamsAre("aefg");
  commit();
  await shows(last, "live h 4");
  await first.goto("about:blank");
  await streamsAre("defg");
});

test("seven tabs that read from a SQL server stay current on HTTP/1.1", async (t) => {
  const { openTab, commit, streamsAre } = await openSite(t);
  const tabs = new Map<string, Page>();
  for (const user of "abcdefg") tabs.set(user, await openTab(user, { path: "/sql" }));
  await streamsAre("defg");
  commit();
  for (const [user, tab] of tabs) {
    await shows(tab, `live ${user} 2`);
    assert.deepEqual(await tab.evaluate("shown"), ["loading", `live ${user} 1`, `live ${user} 2`]);
  }
});

test("a frozen tab gives up its connection, and does not call its rows live until it has new ones", async (t) => {
  const { openTab, commit, streamsAre } = await openSite(t);
  const tab = await openTab("a");
  // Playwright keeps a tab from freezing, so a blocked thread follows the event.
  const frozen = tab.evaluate(`document.dispatchEvent(new Event("freeze"));
    new Promise((resolve) => setTimeout(() => { for (const end = Date.now() + 1000; Date.now() < end; ); resolve(); }))`);
  await streamsAre("");
  commit();
  await frozen;
  await shows(tab, "live a 2");
  assert.deepEqual(await tab.evaluate("shown"), ["loading", "live a 1", "reconnecting a 1", "live a 2"]);
});

test("all tabs stream on HTTP/2, also those of another origin", async (t) => {
  const directory = mkdtempSync(join(tmpdir(), "samsa-tabs-"));
  t.after(() => rmSync(directory, { recursive: true }));
  const [key, cert] = [join(directory, "key.pem"), join(directory, "cert.pem")];
  await run("openssl", [
    ..."req -x509 -newkey rsa:2048 -nodes -subj /CN=test".split(" "),
    "-keyout",
    key,
    "-out",
    cert,
  ]);
  const server = createSecureServer({ key: readFileSync(key), cert: readFileSync(cert) });
  const { site, openTab, streamsAre } = await openSite(t, server as unknown as Server, "https");
  for (const user of "abcde") await openTab(user);
  await streamsAre("abcde");
  assert.equal(site.shortPolls, 0);
  const { origin } = await openSite(t);
  for (const user of "fghij") await openTab(user, { pageOrigin: origin });
  await streamsAre("abcdefghij");
});

test("the hook keeps its rows as loading after a hidden Activity, but not those of a former user", async (t) => {
  const { openTab, commit, streamsAre } = await openSite(t);
  const tab = await openTab("a");
  const hideAndShow = async (meanwhile: string, line: string): Promise<string[]> => {
    await tab.evaluate("setMode('hidden')");
    await streamsAre("");
    commit();
    await tab.evaluate(`${meanwhile}; shown.length = 0; setMode('visible')`);
    await shows(tab, line);
    return tab.evaluate("shown");
  };
  assert.deepEqual(await hideAndShow("", "live a 2"), ["loading a 1", "live a 2"]);
  assert.deepEqual(await hideAndShow("user = 'b'; app.reset()", "live b 3"), ["loading", "live b 3"]);
});

test("the hook follows the exact query of a builder that each render creates", async (t) => {
  const { openTab, commit } = await openSite(t);
  const tab = await openTab("a", { path: "/built/sql" });
  commit();
  await shows(tab, "live a 2");
});

test("the hook names an input that changes with each render, but not one that follows the mouse", async (t) => {
  const { openTab, errors, until } = await openSite(t);
  const tab = await openTab("a");
  await tab.mouse.move(20, 100);
  await tab.mouse.move(400, 100, { steps: 40 });
  await shows(tab, "loading a 1");
  assert.deepEqual(errors, []);
  await tab.evaluate("setInput(() => ({ channel: 1, since: Date.now() }))");
  await until(() => assert.equal(errors.length, 1));
  assert.match(errors.pop() ?? "", /"version" never loads, because each render changes its input\.since,/);
});
