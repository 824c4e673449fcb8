/** What `samsa dev` says about a description that a deploy key may not deploy. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseDescription } from "@samsa/commands/deploy";
import { findDeployRefusals } from "./deploy-refusals.ts";
import { printFirstDescription } from "./first-description.ts";

const url = new URL("postgres://app@db.example.supabase.co/shop");
const first = printFirstDescription("shop", "postgresql", url, { exclude: ["audit"], excludeColumn: ["users.hash"] });
const refusalsOf = (settings: string): Promise<string[]> =>
  findDeployRefusals(
    parseDescription(`${first} CREATE SINK CONNECTOR "shop.out" WITH (url = '\${env:URL}', ${settings});`),
  );

test("a deploy key can deploy the first description, and a sink of the application's topics", async () => {
  assert.deepEqual(await refusalsOf(`"connector.class" = 'redis', topics = 'shop.totals'`), []);
});

test("a connector that a deploy key may not create is named in development", async () => {
  assert.match(
    String(await refusalsOf(`"connector.class" = 'redis', topics = 'totals'`)),
    /shop.out.*set topics to totals/,
  );
  assert.match(String(await refusalsOf(`"connector.class" = 's3', topics = 'shop.totals'`)), /another connector.class/);
});
