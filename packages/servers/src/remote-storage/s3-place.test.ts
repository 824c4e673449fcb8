/** The address of a bucket, from settings and AWS's variables. No request is sent. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { s3PlaceOf } from "./s3-place.ts";
import type { S3Place } from "./s3-requests.ts";

function placeOf(bucket: string, environment: Readonly<Record<string, string>> = {}): S3Place {
  return s3PlaceOf((key) => (key === "storage.s3.bucket.name" ? bucket : undefined), environment);
}

test("an endpoint without http:// or https:// is refused", () => {
  for (const AWS_ENDPOINT_URL of ["localhost:9000", "127.0.0.1:9000", "s3://events"])
    assert.throws(() => placeOf("events", { AWS_ENDPOINT_URL }), /must begin with http/);
});

test("an empty variable counts as not set", () => {
  const empty = { AWS_ENDPOINT_URL_S3: "", AWS_REGION: "", AWS_ACCESS_KEY_ID: "", AWS_SECRET_ACCESS_KEY: "" };
  const { endpoint, region, credentials } = placeOf("events", { ...empty, AWS_ENDPOINT_URL: "http://127.0.0.1:9000" });
  assert.deepEqual([endpoint, region, typeof credentials], ["http://127.0.0.1:9000", "us-east-1", "function"]);
});

test("a bucket with a dot in its name is addressed by path", () => {
  assert.equal(placeOf("events").isPathStyle, false);
  assert.equal(placeOf("shop.events").isPathStyle, true);
});
