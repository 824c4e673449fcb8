/**
 * `npm run browser`: web pages in a real browser, on Samsa and on Apache Kafka.
 *   npm run browser                      every test file
 *   npm run browser -- safety topics     some of them
 *   npm run browser -- core              what must hold before a change lands, on Samsa
 */
import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { install } from "@samsa/interop-tests/install";
import type { BrokerKind } from "@samsa/interop-tests/targets";

const root = join(import.meta.dirname, "..", "..", "..");
/** A page that waits for something that never happens would wait forever. */
const testMsMax = 180_000;
const core: readonly string[] = ["safety", "client-in-pages"];

const files = new Map(
  globSync("tests/browser/src/**/*.test.ts", { cwd: root }).map((path) => [basename(path, ".test.ts"), path]),
);
const requested = process.argv.slice(2);
const isCore = requested.length === 1 && requested[0] === "core";
const names = isCore ? core : requested.length === 0 ? [...files.keys()].sort() : requested;
const brokers: readonly BrokerKind[] = isCore ? ["samsa"] : ["samsa", "apache-kafka"];
const unknown = names.filter((name) => !files.has(name));
if (unknown.length > 0) {
  console.error(`no test file for ${unknown.join(", ")}; there are ${[...files.keys()].sort().join(", ")}`);
  process.exit(2);
}
install(isCore ? ["chromium"] : ["chromium", "kafka", "tiered-plug-in"]);

const lines: string[] = [];
let hasFailed = false;
for (const name of names) {
  for (const broker of brokers) {
    console.log(`\n── browser: ${name} on ${broker}`);
    const startedMs = Date.now();
    const result = spawnSync(
      process.execPath,
      ["--test", "--test-force-exit", `--test-timeout=${testMsMax}`, join(root, files.get(name) ?? "")],
      {
        stdio: "inherit",
        env: { ...process.env, SAMSA_INTEROP_BROKER: broker },
      },
    );
    const isOk = result.status === 0;
    if (!isOk) hasFailed = true;
    const seconds = ((Date.now() - startedMs) / 1000).toFixed(1).padStart(7);
    lines.push(`  ${isOk ? "ok    " : "FAILED"} ${seconds} s  ${name} on ${broker}`);
  }
}
console.log(`\nnpm run browser:\n${lines.join("\n")}`);
process.exit(hasFailed ? 1 : 0);
