/** The credentials and locations of the object stores that connectors open. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { createRealWorld, objectContentFromBytes, silentLogger } from "@samsa/env";
import { createObjectStoreOpener } from "./object-stores.ts";

test("a connector's object store rejects paths outside its bucket, and never combines its own keys with the worker's AWS session token", async () => {
  const received: IncomingHttpHeaders[] = [];
  await using server = createServer(({ headers }, response) => {
    received.push(headers);
    response.setHeader("connection", "close").end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const environment = { AWS_ACCESS_KEY_ID: "worker", AWS_SECRET_ACCESS_KEY: "1", AWS_SESSION_TOKEN: "token" };
  const open = createObjectStoreOpener(createRealWorld({ logger: silentLogger }), async (path) => path, environment);
  const bucket = { bucket: "archive", endpoint, region: undefined, isPathStyle: true };
  const stores = [
    await open({ ...bucket, accessKeyId: undefined, secretAccessKey: undefined }),
    await open({ ...bucket, accessKeyId: "own", secretAccessKey: "2" }),
  ];
  for (const store of stores) await store.put("a..b/c", objectContentFromBytes(Buffer.from("x")));
  for (const store of [...stores, await open({ folder: "archive" })])
    await assert.rejects(store.get("a/../../other/b"), { problem: "refused" });
  assert.deepEqual(
    received.map((headers) => headers["x-amz-security-token"]),
    ["token", undefined],
  );
});
