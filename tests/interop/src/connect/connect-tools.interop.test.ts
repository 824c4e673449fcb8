/** `kc` of the package kafka-connect-py runs all its commands. */
import assert from "node:assert/strict";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { paths } from "../install.ts";
import { run } from "../processes.ts";
import { openConnectFixture } from "./workers.ts";

test("all commands of the Connect CLI kc work with Samsa's worker", async (context) => {
  const fixture = await openConnectFixture(context);
  const { url, daemon } = await fixture.startSamsa();

  /** Returns what it prints as JSON; undefined for nothing. It prints errors, and ends with 0 all the same. */
  const kc = async (...args: string[]): Promise<unknown> => {
    const { stdout, stderr } = await run(join(dirname(paths.python), "kc"), ["--url", url, ...args]);
    const text = stdout.toString().trim();
    assert.equal(stderr, "", args.join(" "));
    return text === "" ? undefined : JSON.parse(text);
  };

  const reaches = async (state: string) => {
    const pattern = ["--pattern", "^lines$", "--state", state];
    while (JSON.stringify(await kc("list", ...pattern)) !== '["lines"]') await sleep(100);
  };

  const config = { "connector.class": "FileStreamSink", topics: "lines", file: "lines.txt" };
  assert.partialDeepStrictEqual(await kc("info"), { version: "4.3.1" });
  assert.match(JSON.stringify(await kc("list-plugins")), /FileStreamSinkConnector/);
  assert.partialDeepStrictEqual(
    await kc("validate-config", "FileStreamSink", "-d", JSON.stringify({ name: "lines", ...config })),
    {
      error_count: 0,
    },
  );
  const created = await kc("create", "-d", JSON.stringify({ name: "lines", config }));
  assert.partialDeepStrictEqual(created, { name: "lines", type: "sink", config });
  const updated = { ...config, "tasks.max": "2" };
  assert.partialDeepStrictEqual(await kc("update", "lines", "-d", JSON.stringify(updated)), { config: updated });
  await reaches("RUNNING");
  assert.deepEqual(await kc("config", "lines"), { ...updated, name: "lines" });
  assert.partialDeepStrictEqual(await kc("get", "lines"), { tasks: [{ task: 0 }, { task: 1 }] });
  assert.partialDeepStrictEqual(await kc("list-tasks", "lines"), [{ id: { task: 0 } }, { id: { task: 1 } }]);
  assert.partialDeepStrictEqual(await kc("status", "lines"), { connector: { state: "RUNNING" } });
  assert.partialDeepStrictEqual(await kc("task-status", "lines", "1"), { id: 1 });
  assert.equal(await kc("restart-task", "lines", "1"), null);
  assert.partialDeepStrictEqual(await kc("restart", "lines", "--include-tasks"), { name: "lines" });
  assert.partialDeepStrictEqual(await kc("restart", "--all"), { lines: { status: { name: "lines" } } });
  await kc("pause", "lines");
  await reaches("PAUSED");
  await kc("resume", "--all");
  await reaches("RUNNING");
  assert.partialDeepStrictEqual(await kc("list-topics", "lines"), { lines: {} });
  assert.equal(await kc("reset-topics", "lines"), null);
  await kc("delete", "lines");
  assert.deepEqual(await kc("list"), []);
  assert.equal(await daemon.end("SIGTERM"), 0, daemon.output());
});
