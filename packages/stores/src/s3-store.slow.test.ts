/**
 * The requests of the S3 store, against a server that keeps objects in memory and checks sizes and checksums: parts,
 * ranges, lists in pages, retries and refusals.
 */
import assert from "node:assert/strict";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { createRealWorld, ObjectStoreError, objectContentFromBytes, silentLogger } from "@samsa/env";
import { crc32c } from "@samsa/protocol/records";
import { S3Store } from "./s3-store.ts";

const pageKeys = 2;
const megabyte = 1024 * 1024;

class MemoryS3 {
  readonly objects = new Map<string, Buffer>();
  readonly uploads = new Map<string, Map<number, Buffer>>();
  /** The number of requests that get 503. */
  busy = 0;
  requests = 0;
  hasContinuationTokens = true;
  endsWithEmptyToken = false;

  async respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = Buffer.concat(await request.toArray());
    const url = new URL(request.url ?? "", "http://s3");
    const [, bucket, ...path] = url.pathname.split("/").map(decodeURIComponent);
    const key = path.join("/");
    const query = url.searchParams;
    const end = (status: number, content: string | Buffer = "", headers: Record<string, string> = {}) =>
      void response.writeHead(status, headers).end(content);
    this.requests++;
    if (this.busy > 0) {
      this.busy--;
      end(503, "<Error><Code>SlowDown</Code></Error>");
      return;
    }
    assert.match(request.headers.authorization ?? "", /^AWS4-HMAC-SHA256 Credential=key\/\d+\/eu-north-1\/s3\//);
    if (bucket !== "events") {
      end(404, "<Error><Code>NoSuchBucket</Code><Message>It is &quot;missing&quot;</Message></Error>");
      return;
    }
    const checksum = request.headers["x-amz-checksum-crc32c"];
    if (request.method === "PUT") assert.equal(Buffer.from(String(checksum), "base64").readUInt32BE(), crc32c(body));
    const parts = this.uploads.get(query.get("uploadId") ?? "");
    if (query.has("uploads")) {
      this.uploads.set(key, new Map());
      end(200, `<R><UploadId>${key}</UploadId></R>`);
    } else if (request.method === "PUT" && parts !== undefined) {
      parts.set(Number(query.get("partNumber")), body);
      end(200, "", { etag: '"e"' });
    } else if (request.method === "POST" && parts !== undefined) {
      assert.equal(body.toString().match(/<ETag>"e"<\/ETag>/g)?.length, parts.size);
      this.objects.set(key, Buffer.concat([...parts.values()]));
      this.uploads.delete(key);
      end(200, "<R/>");
    } else if (request.method === "PUT" && request.headers["if-none-match"] === "*" && this.objects.has(key)) {
      end(412, "<Error><Code>PreconditionFailed</Code></Error>");
    } else if (request.method === "PUT") {
      this.objects.set(key, body);
      end(200);
    } else if (request.method === "DELETE") {
      if (parts === undefined) this.objects.delete(key);
      else this.uploads.delete(key);
      end(204);
    } else if (key === "") end(200, this.#page(query));
    else this.#read(key, request.headers.range, end);
  }

  #read(key: string, range: string | undefined, end: (status: number, content?: string | Buffer) => void): void {
    const content = this.objects.get(key);
    if (content === undefined) {
      end(404, "<Error><Code>NoSuchKey</Code></Error>");
      return;
    }
    const [from = 0, last = content.length - 1] = range?.slice("bytes=".length).split("-").map(Number) ?? [];
    end(range === undefined ? 200 : 206, content.subarray(from, last + 1));
  }

  #page(query: URLSearchParams): string {
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(query.get("prefix") ?? "")).sort();
    const first = Number(query.get("continuation-token") ?? 0);
    const entries = keys
      .slice(first, first + pageKeys)
      .map((key) => `<Contents><Key>${key}</Key><Size>${this.objects.get(key)?.length}</Size></Contents>`);
    const next = first + pageKeys;
    const isTruncated = next < keys.length;
    if (isTruncated && this.hasContinuationTokens)
      entries.push(`<NextContinuationToken>${next}</NextContinuationToken>`);
    if (!isTruncated && this.endsWithEmptyToken) entries.push("<NextContinuationToken></NextContinuationToken>");
    return `<R><IsTruncated>${isTruncated}</IsTruncated>${entries.join("")}</R>`;
  }
}

async function withServer(
  body: (server: MemoryS3, storeOf: (bucket: string) => S3Store) => Promise<void>,
): Promise<void> {
  const memory = new MemoryS3();
  const server = createServer((request, response) => void memory.respond(request, response));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const credentials = async () => ({ accessKeyId: "key", secretAccessKey: "secret" });
  const world = createRealWorld({ logger: silentLogger });
  try {
    await body(
      memory,
      (bucket) => new S3Store(world, { bucket, endpoint, region: "eu-north-1", isPathStyle: true, credentials }),
    );
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

test("the S3 store writes objects whole or in parts, reads ranges, and lists and deletes objects", () =>
  withServer(async (server, storeOf) => {
    const store = storeOf("events");
    const large = Buffer.alloc(33 * megabyte, "0123456789");
    await store.put("shop/a b+c/1.log", objectContentFromBytes(large));
    await store.put("shop/small", objectContentFromBytes(Buffer.from("small")));
    await store.put("shop/empty", objectContentFromBytes(Buffer.alloc(0)));
    await store.put("other", objectContentFromBytes(Buffer.from("x")));
    assert.equal(server.uploads.size, 0);
    assert.deepEqual(server.objects.get("shop/a b+c/1.log"), large);
    assert.equal((await store.get("shop/a b+c/1.log", { from: 10, to: 15 })).toString(), "01234");
    assert.equal((await store.get("shop/small")).toString(), "small");
    const listed = [];
    for await (const { key, sizeInBytes } of store.list("shop/")) listed.push([key, sizeInBytes]);
    assert.deepEqual(listed, [
      ["shop/a b+c/1.log", large.length],
      ["shop/empty", 0],
      ["shop/small", 5],
    ]);
    await store.delete(["shop/small", "shop/never"]);
    assert.deepEqual([...server.objects.keys()], ["shop/a b+c/1.log", "shop/empty", "other"]);
  }));

test("a truncated S3 listing without a continuation token fails instead of omitting objects", () =>
  withServer(async (server, storeOf) => {
    for (const key of ["a", "b", "c"]) server.objects.set(key, Buffer.alloc(0));
    server.hasContinuationTokens = false;
    const list = async () => {
      for await (const _ of storeOf("events").list(""));
    };
    await assert.rejects(list, /truncated list without a continuation token/);
  }));

test("an S3 listing ends at an empty continuation token", () =>
  withServer(async (server, storeOf) => {
    for (const key of ["a", "b", "c"]) server.objects.set(key, Buffer.alloc(0));
    server.endsWithEmptyToken = true;
    const keys: string[] = [];
    for await (const { key } of storeOf("events").list("")) if (keys.push(key) > 3) break;
    assert.deepEqual(keys, ["a", "b", "c"]);
  }));

test("S3 requests are retried on 503, and missing objects and denied access get specific errors", () =>
  withServer(async (server, storeOf) => {
    server.busy = 2;
    await storeOf("events").put("a", objectContentFromBytes(Buffer.from("a")));
    assert.equal(server.requests, 3);
    const problem = (error: unknown) => error instanceof ObjectStoreError && `${error.problem}: ${error.message}`;
    assert.match(String(await storeOf("events").get("b").catch(problem)), /^missing: GET b in bucket events/);
    const refusal = String(await storeOf("nothing").get("b").catch(problem));
    assert.match(refusal, /^refused: GET b in bucket nothing: HTTP 404 NoSuchBucket It is "missing"$/);
  }));

test("the S3 store's putNew never replaces an existing object", () =>
  withServer(async (server, storeOf) => {
    const store = storeOf("events");
    server.busy = 1;
    assert.equal(await store.putNew("v1", Buffer.from("first")), true);
    assert.equal(await store.putNew("v1", Buffer.from("second")), false);
    assert.equal((await store.get("v1")).toString(), "first");
    await assert.rejects(storeOf("nothing").putNew("v1", Buffer.from("x")), { problem: "refused" });
  }));
