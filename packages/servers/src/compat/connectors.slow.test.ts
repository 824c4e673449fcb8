/** The connectors that each release has stored continue at their offsets, and write where they have written. */
import assert from "node:assert/strict";
import { appendFileSync, globSync, readFileSync, renameSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { callWorker, openStoredNode, readValues, releasesSince, traceOf } from "../testing/stored-releases.ts";

const waiting = { timeout: 120_000, interval: 200 };

for (const release of releasesSince("0.4"))
  test(`a file source, a file sink and an s3 sink of ${release} copy each line once, to the same places`, async (context) => {
    await using stored = await openStoredNode(`defaults/${release}`, { connect: true });
    const files = join(stored.folder, "files");
    appendFileSync(join(files, "shop.log"), "line 3\n");
    for (const name of ["lines", "copy", "archive"]) await callWorker(stored, "PUT", `${name}/resume`);
    // The sink of 0.4 named its folder by the topic before the router.
    const folder = release === "0.4" ? "lines" : "routed";
    await context.waitFor(() => {
      assert.equal(readFileSync(join(files, "copy.txt"), "utf8"), "line 1\nline 2\nline 3\n");
      const objects = globSync("*/partition=0/*.json", { cwd: join(files, "archive/topics") }).sort();
      assert.deepEqual(
        objects.map((path) => `${path.split(/[/\\]/)[0]} ${readFileSync(join(files, "archive/topics", path))}`),
        [1, 2, 3].map((line) => `${folder} "line ${line}"\n`),
      );
    }, waiting);
    assert.deepEqual(await readValues(stored.kafka, "lines"), ["line 1", "line 2", "line 3"]);
  });

test("a file source of 0.4, whose offsets have no file ids, reports a file that was renamed for another task", async (context) => {
  await using stored = await openStoredNode("defaults/0.4", { connect: true });
  const files = join(stored.folder, "files");
  renameSync(join(files, "shop.log"), join(files, "shop-a.log"));
  await callWorker(stored, "PATCH", "lines/config", { "tasks.max": "2" });
  await callWorker(stored, "PUT", "lines/resume");
  const report = /shop\.log was renamed to shop-a\.log, so its first 14 bytes are read twice/;
  await context.waitFor(async () => assert.match(await traceOf(stored, "lines"), report), waiting);
});

test("the problem that 0.5 has stored for a sink is shown until a restart clears it", async (context) => {
  await using stored = await openStoredNode("problems/0.5", { connect: true });
  const problem = /trimmed.*deleted/;
  await context.waitFor(async () => {
    const trace = await traceOf(stored, "saved");
    // Until the task runs again, its status is the last one of 0.5, which has the sentence too.
    const { host } = new URL(stored.node.connectAddress ?? "");
    assert.partialDeepStrictEqual(JSON.parse(trace).tasks, [{ state: "RUNNING", worker_id: host }]);
    assert.match(trace, problem);
  }, waiting);
  await callWorker(stored, "POST", "saved/restart?includeTasks=true");
  await stored.kafka.producer().send("trimmed", { value: "e" });
  await context.waitFor(async () => {
    assert.equal(readFileSync(join(stored.folder, "files/trimmed.txt"), "utf8"), "d\ne\n");
    assert.doesNotMatch(await traceOf(stored, "saved"), problem);
  }, waiting);
});

for (const release of releasesSince("0.12"))
  test(`a database's source of ${release} without a profile keeps its settings, its position and its records`, async () => {
    await using stored = await openStoredNode(`defaults/${release}`, { connect: true });
    const config = (await callWorker(stored, "GET", "stock/config")) as Record<string, string>;
    assert.deepEqual([config["connector.class"], config.profile], ["postgresql", undefined]);
    const events = (await readValues(stored.kafka, "stock.public.products")).map((value) => JSON.parse(value));
    assert.partialDeepStrictEqual(events, [
      { op: "r", after: { id: 1, price: "12.30" } },
      { op: "u", after: { id: 1, price: "8.00" } },
    ]);
    const { offsets } = (await callWorker(stored, "GET", "stock/offsets")) as {
      offsets: { offset: { lsn?: number } }[];
    };
    assert(
      offsets.some(({ offset }) => Number(offset.lsn) >= events[1].source.lsn),
      JSON.stringify(offsets),
    );
  });
