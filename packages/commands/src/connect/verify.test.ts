/** The exit code of `samsa connect verify` for each result of a worker. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import { callCommand } from "../testing/call-command.ts";

const commands = { connect: { description: "", load: () => import("./connect.ts") } };

for (const [state, changing, expected, ifStrict] of [
  ["equal", 0, 0, 0],
  ["repaired", 0, 0, 0],
  ["skipped", 0, 0, 1],
  ["not compared", 0, 0, 1],
  ["not compared", 5, 1, 1],
  ["different", 0, 1, 1],
  ["failed", 0, 1, 1],
] as const)
  test(`connect verify exits with ${expected}, and ${ifStrict} with --strict, for the result ${state} with ${changing} undecided rows`, async () => {
    const results = [
      { table: "orders", copy: "sink-0", state: "equal" },
      { table: "orders", copy: "sink-1", state, changing },
    ];
    await using worker = createServer((_, response) => response.end(JSON.stringify({ is_done: true, results })));
    await once(worker.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${(worker.address() as AddressInfo).port}`;
    for (const format of [[], ["--json"], ["--strict"]]) {
      const { code, output, stderr } = await callCommand(
        {},
        ["connect", "verify", "shop", "--url", url, ...format],
        commands,
      );
      assert.match(String(output), new RegExp(`sink-1.*${state}`, "s"), stderr);
      assert.equal(code, format.includes("--strict") ? ifStrict : expected);
    }
  });
