/** An address range contains the addresses with the same prefix, and none of the other address family. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { addressRangeError, isAddressInRange } from "./address-range.ts";

test("an address is in a CIDR range if its prefix bits match", () => {
  const cases: readonly (readonly [range: string, inside: readonly string[], outside: readonly string[]])[] = [
    ["10.0.0.0/8", ["10.0.0.0", "10.255.255.255"], ["11.0.0.1", "0:0:0:0:0:0:0:1", "node", "*"]],
    ["10.1.2.200/26", ["10.1.2.192", "10.1.2.255"], ["10.1.2.191", "10.1.3.200"]],
    ["10.0.0.7/32", ["10.0.0.7"], ["10.0.0.6"]],
    ["0.0.0.0/0", ["10.0.0.7", "255.255.255.255"], ["0:0:0:0:0:0:0:1"]],
    ["2001:db8::/33", ["2001:db8:0:0:0:0:0:7"], ["2001:db8:8000:0:0:0:0:7", "10.0.0.7"]],
  ];
  for (const [range, inside, outside] of cases) {
    assert.equal(addressRangeError(range), undefined, range);
    for (const host of inside) assert(isAddressInRange(host, range), `${host} in ${range}`);
    for (const host of outside) assert(!isAddressInRange(host, range), `${host} outside ${range}`);
  }
});

test("ACL host validation reports an invalid CIDR range, and accepts a single address", () => {
  for (const text of ["10.0.0.0/33", "10.0.0/8", "/8", "10.0.0.0/", "10.0.0.0/8/9", "10.0.0.0/-1", "::/129", "a/8"]) {
    assert.match(addressRangeError(text) ?? "", /^Invalid CIDR notation '/, text);
    assert(!isAddressInRange("10.0.0.0", text));
  }
  assert.equal(addressRangeError("10.0.0.7"), undefined);
});
