/** The location of a store, from its URL, settings and AWS's variables. No request is sent. */
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { test } from "node:test";
import { parseStoreLocation } from "./locate-store.ts";
import { resolveS3Location } from "./s3-location.ts";

test("an object store URL's scheme selects a folder or a bucket, and unknown schemes are refused", () => {
  const locate = (text: string) => {
    const { open: _, ...location } = parseStoreLocation(text, { environment: {} });
    return location;
  };
  assert.deepEqual(locate("tables"), { url: `file://${resolve("tables")}`, folder: resolve("tables"), prefix: "" });
  assert.equal(locate("file:///a/b").folder, resolve("/a/b"));
  assert.deepEqual(locate("S3://lake//shop/"), { url: "s3://lake/shop", bucket: "lake", prefix: "shop/" });
  for (const text of ["gs://lake", "s3://", "file://host/a"]) assert.throws(() => locate(text), /only folders and s3:/);
});

test("an S3 endpoint without http:// or https:// is refused", () => {
  for (const AWS_ENDPOINT_URL of ["localhost:9000", "127.0.0.1:9000", "s3://events"])
    assert.throws(
      () => parseStoreLocation("s3://events", { environment: { AWS_ENDPOINT_URL } }),
      /must begin with http/,
    );
});

test("an empty environment variable for S3 counts as not set", () => {
  const environment = { AWS_ENDPOINT_URL_S3: "", AWS_REGION: "", AWS_ENDPOINT_URL: "http://127.0.0.1:9000" };
  const { endpoint, region } = resolveS3Location("events", {}, environment);
  assert.deepEqual([endpoint, region], ["http://127.0.0.1:9000", "us-east-1"]);
});

test("the AWS session token from the environment is sent only with the access key from the environment", async () => {
  const environment = { AWS_ACCESS_KEY_ID: "key", AWS_SECRET_ACCESS_KEY: "secret", AWS_SESSION_TOKEN: "token" };
  assert.equal((await resolveS3Location("events", {}, environment).credentials()).sessionToken, "token");
  assert.equal(
    (await resolveS3Location("events", { accessKeyId: "other" }, environment).credentials()).sessionToken,
    undefined,
  );
});

test("an S3 bucket with a dot in its name gets path-style requests", () => {
  assert.equal(resolveS3Location("events", {}, {}).isPathStyle, false);
  assert.equal(resolveS3Location("shop.events", {}, {}).isPathStyle, true);
});
