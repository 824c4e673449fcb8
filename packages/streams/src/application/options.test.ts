/** Invalid options are refused. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { text } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { Builder } from "../dsl/builder.ts";
import { type RunOptions, resolveRunSettings } from "./options.ts";
import { run } from "./run.ts";

const least = { applicationId: "a", brokers: "localhost:9092" };

test("a streams application's run rejects unknown or invalid options with a hint", () => {
  const refused: readonly (readonly [options: object, message: RegExp])[] = [
    [{ guarantee: "exactly_once_v2" }, /"exactly_once_v2" is not one of at-least-once, exactly-once/],
    [{ onBadRecord: "continue" }, /"continue" is not one of stop, skip/],
    [{ commitIntervalMs: 0 }, /commitIntervalMs must be more than 0/],
    [{ transactionTimeoutMs: 10_000, commitIntervalMs: 30_000 }, /must be more than commitIntervalMs \(30000\)/],
    [{ endpoint: "here" }, /"here" is not in the form host:port/],
  ];
  for (const [options, message] of refused)
    assert.throws(() => resolveRunSettings({ ...least, ...options }), { code: "BAD_OPTION", message });
});

test("a streams application's run refuses ssl without tls, because the connection would not be encrypted", async () => {
  const builder = new Builder({ key: text, value: text });
  builder.stream("in").to("out");
  const options = { ...least, ssl: true, world: createSimulation({ seed: 1 }).world("client") };
  await assert.rejects(run(builder, options), { code: "BAD_OPTION", message: /use tls/ });
});

test("a streams option set to undefined gets its default", () => {
  const options = { ...least, stateDirectory: undefined } as unknown as RunOptions;
  assert.equal(resolveRunSettings(options).stateDirectory, "samsa-streams");
});

test("a streams application is exactly-once by default, with transactions that outlast its commit interval", () => {
  const { guarantee, transactionTimeoutMs } = resolveRunSettings({ ...least, commitIntervalMs: 30_000 });
  assert.deepEqual([guarantee, transactionTimeoutMs], ["exactly-once", 60_000]);
});
