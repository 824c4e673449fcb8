/** The files of tables in another catalog: the keys and the address that the catalog gives, and those of the user. */
import assert from "node:assert/strict";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { createRealWorld, silentLogger } from "@samsa/env";
import { parseTablesCatalogSettings } from "../settings/tables-catalog.ts";
import { openCatalogTableWarehouse } from "./catalog-files.ts";

const world = createRealWorld({ logger: silentLogger });

test("the object store uses the catalog's latest vended credentials, or else the configured credentials", async (context) => {
  const seen: IncomingMessage[] = [];
  const server = createServer((request, response) => {
    seen.push(request);
    request.resume().on("end", () => response.end());
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  context.after(() => {
    server.closeAllConnections();
    server.close();
  });
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const environment = { AWS_ACCESS_KEY_ID: "own", AWS_SECRET_ACCESS_KEY: "x", AWS_SESSION_TOKEN: "own-token" };
  let config: Record<string, string> = { "s3.endpoint": endpoint, "client.region": "eu-north-1" };
  const location = "s3://lake/wh/orders-1";
  const warehouse = openCatalogTableWarehouse(location, () => config, { world, isLocal: false, environment });
  await warehouse.write(`${location}/data/a.parquet`, Buffer.from("a"));
  config = { ...config, "s3.access-key-id": "given", "s3.secret-access-key": "y", "s3.session-token": "given-token" };
  await warehouse.write(`${location}/data/b.parquet`, Buffer.from("b"));
  const requests = seen.map(({ url, headers }) => [
    url,
    /Credential=(\w+)\/\d+\/([\w-]+)/
      .exec(headers.authorization ?? "")
      ?.slice(1)
      .join(" "),
    headers["x-amz-security-token"],
  ]);
  assert.deepEqual(requests, [
    ["/lake/wh/orders-1/data/a.parquet", "own eu-north-1", "own-token"],
    ["/lake/wh/orders-1/data/b.parquet", "given eu-north-1", "given-token"],
  ]);
});

test("the tables server rejects a table location outside S3 that a remote Iceberg catalog returns", () => {
  const open = (location: string) => () => openCatalogTableWarehouse(location, () => ({}), { world, isLocal: false });
  assert.throws(open("file:///etc"), /keeps the table in file:\/\/\/etc, which is not supported\. Expected s3:/);
  assert.throws(open("gs://lake/orders"), /Expected s3:/);
});

test("Iceberg catalog settings are validated at startup", () => {
  const settingsOf = (location: string, more: Record<string, string> = {}) =>
    parseTablesCatalogSettings(location, new Map(Object.entries(more)));
  const catalog = "samsa.tables.catalog";
  assert.equal(settingsOf("tables"), undefined);
  assert.deepEqual(settingsOf("https://polaris/api/catalog", { [`${catalog}.warehouse`]: "shop" }), {
    ...{ url: "https://polaris/api/catalog", warehouse: "shop", namespace: "kafka", scope: "catalog" },
    ...{ loginFile: undefined, tokenUrl: undefined },
  });
  assert.throws(() => settingsOf("tables", { [`${catalog}.warehouse`]: "shop" }), /requires --tables https:/);
  assert.throws(
    () => settingsOf("https://mia:secret@polaris"),
    /must not contain a login: set it with SAMSA_TABLES_LOGIN/,
  );
  assert.throws(
    () => settingsOf("https://polaris?warehouse=shop"),
    /set the warehouse with samsa\.tables\.catalog\.warehouse/,
  );
  assert.throws(() => settingsOf("https://"), /not a valid URL/);
  assert.throws(() => settingsOf("https://polaris", { [`${catalog}.namespace`]: "a..b" }), /namespace is empty/);
});
