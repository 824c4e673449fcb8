/** The status of an `http` sink, with a simulated service and simulated time. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { createSimulation, serveSimulatedHttp } from "@samsa/env/simulated";
import { sleepOrThrow } from "../../tasks/task-context.ts";
import { buildRequestBody } from "./http-requests.ts";
import { httpSink } from "./http-sink.ts";

test("the HTTP sink reports an unresponsive endpoint after 10 seconds and delivers once the endpoint responds", async () => {
  const simulation = createSimulation({ seed: 1 });
  const settle = <Result>(work: Promise<Result>) => simulation.settle(work, { eventsMax: 10_000 });
  let requests = 0;
  await settle(
    serveSimulatedHttp(simulation.world("service").network, 80, async () =>
      requests++ === 0 ? new Promise(() => {}) : { status: 200, headers: {}, body: Buffer.alloc(0) },
    ),
  );
  const world = simulation.world("worker");
  const { signal } = new AbortController();
  const reports: string[] = [];
  const context = {
    ...{ clock: world.clock, kafka: { cluster: { world } }, logger: silentLogger, signal },
    config: { url: "http://service", method: "POST", headers: "", format: "value", "batch.size": 1 },
    sleep: (delayMs: number) => sleepOrThrow(world.clock, delayMs, signal),
    retrying: (reason: string) => reports.push(`${Math.round(simulation.nowMs / 1000)} ${reason.split("\n")[0]}`),
  };
  const sink = (await httpSink.open?.(context as never)) ?? assert.fail();
  const record = {
    topic: "calls",
    originalTopic: "calls",
    partition: 0,
    offset: 0,
    key: null,
    value: "first",
    headers: [],
  };
  await settle(Promise.resolve(sink.write([record as never])));
  assert.deepEqual([reports, requests], [["10 service has not responded for 10 s."], 2]);
});

test("the HTTP sink logs that a restore repeats idempotency keys, unless they have a fingerprint", async () => {
  for (const hasFingerprint of [false, true]) {
    const lines: string[] = [];
    const config = { url: "http://service", "idempotency.fingerprint": hasFingerprint };
    await httpSink.open?.({ config, logger: { info: (line: string) => lines.push(line) } } as never);
    assert.equal(lines.join().includes("idempotency.fingerprint=true"), !hasFingerprint);
  }
});

test("the HTTP sink refuses a text body with half of a surrogate pair", () => {
  const record = { value: { value: "cut \ud83d" } };
  assert.throws(() => buildRequestBody([record as never], "value", false), /half of a surrogate pair/);
});
