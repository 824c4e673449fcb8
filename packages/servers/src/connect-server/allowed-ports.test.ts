/** Connectors listen only on ports that the worker's start has named. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createAllowedAddressResolver } from "./allowed-ports.ts";

test("the port allowlist accepts entries with and without a host, and rejects other ports", () => {
  const addressOf = createAllowedAddressResolver(["8090", "0.0.0.0:8091", " [::1]:8092"]);
  assert.deepEqual(
    [8090, 8091, 8092].map((port) => addressOf(port).host),
    ["127.0.0.1", "0.0.0.0", "::1"],
  );
  assert.throws(() => addressOf(8093), /only listen on 8090, 8091, 8092\. Allow port 8093 with --webhooks 8093/);
  assert.throws(() => createAllowedAddressResolver([])(8090), /may not listen on a port/);
  for (const wrong of ["web", "0", "70000", "host:", "http://host:80"])
    assert.throws(() => createAllowedAddressResolver([wrong]), /is not a port/, wrong);
});
