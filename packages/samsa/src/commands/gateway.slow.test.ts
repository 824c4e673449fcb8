/** Invalid options of `samsa gateway` are reported before it connects to anything. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { callCommand } from "@samsa/commands/testing";
import { allClusterCommands } from "../cluster-commands.ts";

for (const [options, expected] of [
  [["--max-message-bytes", "0"], /Expected at least 1/],
  [["--max-connections", "many"], /Expected a whole number/],
  [["--origins", "shop.example"], /shop\.example is not the origin of a web page, such as https:/],
] as const) {
  test(`samsa gateway rejects ${options.join(" ")}`, async () => {
    const { code, stderr } = await callCommand({ brokers: "" }, ["gateway", ...options], allClusterCommands);
    assert.equal(code, 1);
    assert.match(stderr, expected);
  });
}
