/** The address of a client, as proxies report it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { unknownHost } from "@samsa/protocol/acl-codes";
import { clientAddressOf } from "./client-address.ts";

const socket = { remoteAddress: "127.0.0.1" };

function behindProxy(header: string | string[] | undefined): string {
  return clientAddressOf({ headers: { "x-forwarded-for": header }, socket }, true);
}

test("behind a proxy, a client has the last address of X-Forwarded-For, without its port", () => {
  for (const [header, address] of [
    ["203.0.113.9", "203.0.113.9"],
    ["203.0.113.9:50123", "203.0.113.9"],
    ["10.0.0.1, 10.0.0.2:1,203.0.113.9:80 ", "203.0.113.9"],
    ["2001:db8::1:80", "2001:db8::1:80"],
    ["[2001:db8::1]", "2001:db8::1"],
    ["[2001:db8::1]:50123", "2001:db8::1"],
    ["[::ffff:203.0.113.9]:80", "::ffff:203.0.113.9"],
  ])
    assert.equal(behindProxy(header), address);
  assert.equal(behindProxy(["10.0.0.1", "203.0.113.9"]), "203.0.113.9");
});

test("a missing or unreadable address is unknown, and is neither the proxy's nor an earlier entry", () => {
  for (const header of [
    undefined,
    "",
    "unknown",
    "10.0.0.1, unix:",
    "10.0.0.1,",
    "10.0.0.1:x",
    "[::1",
    "2001:db8::1:50123",
  ])
    assert.equal(behindProxy(header), unknownHost, String(header));
});

test("without a proxy, a client has the address of its socket, which is unknown after a reset", () => {
  const headers = { "x-forwarded-for": "203.0.113.9" };
  assert.equal(clientAddressOf({ headers, socket }, false), "127.0.0.1");
  assert.equal(clientAddressOf({ headers, socket: { remoteAddress: undefined } }, false), unknownHost);
});
