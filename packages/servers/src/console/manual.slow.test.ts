/** The built manual, and its routes. The browser tests cover its layout. */
import assert from "node:assert/strict";
import { posix } from "node:path";
import { test } from "node:test";
import { findingCodes } from "@samsa/health";
import { referencePageOf } from "@samsa/health/problems";
import Fastify from "fastify";
import { readManual, serveManual } from "./manual.ts";

const manual = await readManual();
const textOf = (path: string): string => manual.get(path)?.toString() ?? assert.fail(`${path} is missing`);
const pages = [...manual.keys()].filter((path) => path.endsWith(".html"));

function exists(address: string, from: string): boolean {
  const [path = "", anchor] = address.split("#");
  const content = manual.get(path === "" ? from : posix.join(from, "..", path));
  return content !== undefined && (anchor === undefined || content.includes(` id="${anchor}"`));
}

test("each link of the manual leads to a file and an anchor, and no page loads a file from another host", () => {
  const addresses = pages.flatMap((page) =>
    Array.from(textOf(page).matchAll(/<(\w+) [^>]*?(?:href|src)="([^"]*)"/g), ([, tag, to = ""]) => ({
      page,
      tag,
      to,
    })),
  );
  assert(pages.length > 100 && addresses.length > 10_000);
  const dead = addresses.filter(({ page, tag, to }) => !(tag === "a" && /^https?:/.test(to)) && !exists(to, page));
  assert.deepEqual(dead, []);
});

test("each code of a finding or a problem has an anchor", () => {
  const addresses = findingCodes.map((code) => `${referencePageOf(code)}.html#${code}`);
  assert.deepEqual(
    addresses.filter((address) => !exists(address, "index.html")),
    [],
  );
});

test("llms.txt links to the Markdown of each page in the contents", () => {
  const links = Array.from(textOf("llms.txt").matchAll(/\]\((.+?)\)/g), ([, path = ""]) => path);
  for (const path of links) assert.match(textOf(path), /^# /);
  const unlisted = [...manual.keys()].filter((path) => /^docs\/.*\.md$/.test(path) && !links.includes(path));
  assert.deepEqual(unlisted, ["docs/README.md", "docs/contents.md"]);
});

test("code is highlighted, comments are hidden, and the stylesheet has each colour of the diagrams", () => {
  assert.match(textOf("develop/client.html"), /<span class="hljs-keyword">import</);
  assert.doesNotMatch(textOf("start/running.html"), /!-- run/);
  const colours = new Set(pages.flatMap((page) => textOf(page).match(/(?<=="var\()--[\w-]+/g) ?? []));
  assert(colours.size > 3);
  assert.deepEqual(
    [...colours].filter((name) => !textOf("manual.css").includes(`${name}:`)),
    [],
  );
});

test("a diagram shows each label of its source, which must declare a node before its first arrow", () => {
  const diagram = /<svg role="img" aria-label="(.*?)"(.*?)<\/svg>/gs;
  const diagrams = pages.flatMap((page) => [...textOf(page).matchAll(diagram)]);
  assert(diagrams.length > 3);
  for (const [, source = "", svg = ""] of diagrams)
    for (const [, label = ""] of source.matchAll(/&quot;(.*?)&quot;/g))
      assert(svg.replaceAll("&#39;", "'").includes(`>${label}<`), label);
});

test("the manual is read at its first request, once, and again after a failure", async () => {
  let reads = 0;
  await using server = Fastify();
  serveManual(server, async () => (++reads === 1 ? assert.fail("the disk failed") : manual));
  assert.equal((await server.inject("/manual")).headers.location, "manual/");
  assert.equal(reads, 0);
  assert.equal((await server.inject("/manual/")).statusCode, 500);
  const { body, headers } = await server.inject("/manual/?q=retention");
  assert.equal(body, textOf("index.html"));
  const again = await server.inject({ url: "/manual/", headers: { "if-none-match": String(headers.etag) } });
  assert.equal(again.statusCode, 304);
  for (const path of ["nothing.html", "package.json", "constructor"])
    assert.equal((await server.inject(`/manual/${path}`)).statusCode, 404, path);
  assert.equal(reads, 2);
});
