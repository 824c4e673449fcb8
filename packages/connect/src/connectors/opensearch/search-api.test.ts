/** The responses after which the sink writes documents without a key without reading their versions first. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { OpenSearchApi } from "./search-api.ts";

function readVersions(status: number, body: object) {
  const request = async ({ url }: { url: URL }) => {
    const isRead = url.pathname === "/_mget";
    return { status: isRead ? status : 200, headers: {}, body: Buffer.from(JSON.stringify(isRead ? body : {})) };
  };
  const context = { kafka: { cluster: { world: { http: { request } } } } };
  return new OpenSearchApi("http://127.0.0.1", undefined, context as never).versionsIfReadable("users", ["1"]);
}

test("versions are unreadable if the server forbids _mget, or does not implement it", async () => {
  for (const status of [200, 403, 405, 501]) assert.equal(await readVersions(status, {}), undefined, `${status}`);
});

test("reading versions fails if the server is unavailable, or its list omits a document", async () => {
  await assert.rejects(readVersions(503, {}), /responds with 503/);
  await assert.rejects(readVersions(200, { docs: [] }), /the response omits it/);
});
