/** The exit code of `samsa connect verify` for each result of a worker. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { callCommand } from "../testing/call-command.ts";

const commands = { connect: { description: "", load: () => import("./connect.ts") } };

for (const [state, expected] of Object.entries({ equal: 0, repaired: 0, skipped: 0, different: 1, failed: 1 }))
  test(`connect verify exits with ${expected} if one copy is equal and another one ${state}`, async () => {
    const results = ["equal", state].map((each, index) => ({ table: "orders", copy: `sink-${index}`, state: each }));
    await using worker = createServer((_, response) => response.end(JSON.stringify({ is_done: true, results })));
    await once(worker.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(worker.address() as AddressInfo).port}`;
    for (const format of [[], ["--json"]]) {
      const { code, output, stderr } = await callCommand(
        {},
        ["connect", "verify", "shop", "--url", url, ...format],
        commands,
      );
      assert.match(String(output), new RegExp(`sink-1.*${state}`, "s"), stderr);
      assert.equal(code, expected);
    }
  });
