/** A node whose store is a folder is killed under load. `tiered-storage` does the same with an S3 server. */
import { test } from "node:test";
import { runTieredKillTest } from "./tiered-kills.ts";

test("every record of a tiered topic is read once and in order after five kills", { timeout: 300_000 }, (context) =>
  runTieredKillTest({ kills: 5, store: "folder", log: (line) => context.diagnostic(line) }),
);
