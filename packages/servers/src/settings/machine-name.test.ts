/** The canonical host name, with a fake DNS server. */
import assert from "node:assert/strict";
import type { lookup, lookupService } from "node:dns/promises";
import { test } from "node:test";
import { canonicalHostName } from "./machine-name.ts";

/** `addresses`: forward lookups by name. `fullNames`: reverse lookups by address. */
function nameServer(addresses: Record<string, string[]>, fullNames: Record<string, string>) {
  const unknown = (name: string) => Object.assign(new Error(`ENOTFOUND ${name}`), { code: "ENOTFOUND" });
  const find = async (name: string, options: { all?: boolean }) => {
    const found = (addresses[name] ?? assert.fail(unknown(name))).map((address) => ({ address, family: 4 }));
    return options.all ? found : found[0];
  };
  const name = async (address: string) => ({ hostname: fullNames[address] ?? assert.fail(unknown(address)) });
  return { lookup: find as typeof lookup, lookupService: name as unknown as typeof lookupService };
}

test("a node advertises its fully qualified host name, not the short name", async () => {
  const names = nameServer(
    { a: ["10.0.0.5"], "a.example.org": ["10.0.0.4", "10.0.0.5"] },
    { "10.0.0.5": "a.example.org" },
  );
  assert.equal(await canonicalHostName("a", names), "a.example.org");
});

test("a node advertises its IP address if reverse and forward DNS lookups do not match", async () => {
  assert.equal(await canonicalHostName("a", nameServer({ a: ["10.0.0.5"] }, {})), "10.0.0.5");
  const astray = nameServer({ a: ["10.0.0.5"], b: ["10.0.0.6"] }, { "10.0.0.5": "b" });
  assert.equal(await canonicalHostName("a", astray), "10.0.0.5");
});

test("a node advertises its host name unchanged if the name does not resolve", async () => {
  assert.equal(await canonicalHostName("a", nameServer({}, {})), "a");
});
