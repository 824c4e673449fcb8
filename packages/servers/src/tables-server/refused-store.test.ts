/** What users read when the bucket, the keys or the region are wrong, and when the server cannot keep tables. */
import assert from "node:assert/strict";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { Warehouse } from "@samsa/lake";
import { parseTablesLocation } from "../settings/tables-location.ts";
import { ObjectStoreWithErrorHints } from "./error-explaining-store.ts";

/** Returns the message of the first use of a bucket on a server that always responds like this. */
async function errorMessageOf(result: (response: ServerResponse) => void): Promise<string> {
  const server = createServer((request, response) => {
    request.resume();
    request.on("end", () => result(response));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  try {
    const { open, url, prefix } = parseTablesLocation("s3://lake/shop", {
      AWS_ACCESS_KEY_ID: "key",
      AWS_SECRET_ACCESS_KEY: "secret",
      AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    });
    const store = open(createRealWorld({ logger: silentLogger }));
    const warehouse = new Warehouse({ store: new ObjectStoreWithErrorHints(store), url, prefix });
    return await warehouse.check().then(
      () => "",
      (error: Error) => error.message,
    );
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

test("an object store error names the setting, followed by the store's message", async () => {
  const refusals = [
    [
      "NoSuchBucket",
      404,
      /^--tables \(samsa\.tables\.location\) names a bucket that does not exist: .*NoSuchBucket Its words$/,
    ],
    ["InvalidAccessKeyId", 403, /^AWS_ACCESS_KEY_ID is wrong: /],
    ["XAdminUserNotFound", 404, /^AWS_ACCESS_KEY_ID is wrong: /],
    ["SignatureDoesNotMatch", 403, /^AWS_SECRET_ACCESS_KEY is wrong: /],
    ["PermanentRedirect", 301, /^AWS_REGION is not the bucket's region: /],
    ["InvalidRequest", 400, /^PUT shop\/~check in bucket lake: HTTP 400 InvalidRequest Its words$/],
  ] as const;
  for (const [code, status, message] of refusals) {
    const body = `<Error><Code>${code}</Code><Message>Its words</Message></Error>`;
    assert.match(await errorMessageOf((response) => response.writeHead(status).end(body)), message);
  }
});

test("an S3 server that ignores If-None-Match is rejected", async () => {
  assert.match(
    await errorMessageOf((response) => response.writeHead(200).end()),
    /^s3:\/\/lake replaces existing objects/,
  );
});

test("the tables location must be a directory or an S3 bucket", () => {
  assert.throws(() => parseTablesLocation("gs://lake"), /only folders and s3:/);
  assert.throws(() => parseTablesLocation("s3://"), /only folders and s3:/);
});
