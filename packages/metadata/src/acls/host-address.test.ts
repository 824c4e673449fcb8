/** Addresses are formatted as Java does, since existing ACLs use that form. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { normalizeHostAddress } from "./host-address.ts";

test("an ACL host that is an IP address is normalized, and any other host is unchanged", () => {
  const forms: Readonly<Record<string, string>> = {
    "192.168.0.7": "192.168.0.7",
    "::ffff:10.0.0.1": "10.0.0.1",
    "::FFFF:a00:1": "10.0.0.1",
    "::10.0.0.1": "0:0:0:0:0:0:a00:1",
    "::": "0:0:0:0:0:0:0:0",
    "::1": "0:0:0:0:0:0:0:1",
    "0:0:0:0:0:0:0:1": "0:0:0:0:0:0:0:1",
    "2001:0DB8::7": "2001:db8:0:0:0:0:0:7",
    "fe80::1:2%eth0": "fe80:0:0:0:0:0:1:2",
  };
  for (const [text, address] of Object.entries(forms)) assert.equal(normalizeHostAddress(text), address, text);
  for (const text of [
    "*",
    "",
    "node",
    "10.0.0",
    "10.0.0.256",
    "1::2::3",
    ":::",
    "1:2:3:4:5:6:7",
    "12345::",
    "1:2:3:4:5:6:7::8:9",
  ])
    assert.equal(normalizeHostAddress(text), text);
});
