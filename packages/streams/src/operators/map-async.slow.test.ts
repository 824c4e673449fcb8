/**
 * Asynchronous steps with many seeds: calls end in any order, timers and commits happen in between, some calls fail,
 * and some never end.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { text } from "@samsa/client";
import { type Random, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { Builder } from "../index.ts";
import { StepError } from "../runtime/step-error.ts";
import { StreamTask } from "../runtime/task.ts";
import { TestClock } from "../testing/test-clock.ts";

const texts = { key: text, value: text };
const seeds = 30;
const recordsPerSeed = 50;

interface Call {
  readonly key: string;
  readonly respond: () => void;
}

const timeoutMs = 1000;
const hangingMark = "~";

/**
 * A service that responds in random order. It fails for values with one mark, and never responds to values with
 * another.
 */
class Service {
  readonly #random: Random;
  readonly #mark: string;
  readonly #calls: Call[] = [];
  readonly #hanging = new Set<Call>();
  atOnceMax = 0;

  constructor(random: Random, mark: string) {
    this.#random = random;
    this.#mark = mark;
  }

  readonly lookUp = (value: string, key: string, { signal }: { readonly signal: AbortSignal }): Promise<string> => {
    const open = [...this.#calls, ...this.#hanging];
    assert(!open.some((each) => each.key === key), "calls of one key run one after the other");
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const respond = (): void => (value.includes(this.#mark) ? reject(new Error("no answer")) : resolve(`${value}+`));
    const call = { key, respond };
    if (value.includes(hangingMark)) this.#hanging.add(call);
    else this.#calls.push(call);
    signal.addEventListener("abort", () => this.#hanging.delete(call));
    this.atOnceMax = Math.max(this.atOnceMax, open.length + 1);
    return promise;
  };

  get hasCalls(): boolean {
    return this.#calls.length > 0;
  }

  respondToOne(): void {
    if (this.#calls.length === 0) return;
    const [call] = this.#calls.splice(this.#random.integer(this.#calls.length), 1);
    call?.respond();
  }
}

test("mapAsync loses and duplicates no record, keeps the order per key, and commits no unfinished record", async () => {
  for (let seed = 1; seed <= seeds; seed++) await runSeed(seed);
});

async function runSeed(seed: number): Promise<void> {
  const { random } = createSimulation({ seed }).world("map-async");
  const concurrency = 1 + random.integer(5);
  const services = [new Service(random, "!"), new Service(random, "?")] as const;
  const builder = new Builder();
  builder
    .stream("in", texts)
    .mapAsync(services[0].lookUp, { concurrency, timeoutMs, value: text })
    .flatMapValues((value) => [value, value], texts)
    .mapAsync(services[1].lookUp, { concurrency, handlerTimeoutMs: timeoutMs, value: text })
    .to("out");
  const sent: string[] = [];
  const clock = new TestClock();
  const respondToSome = (): void => {
    if (services.some(({ hasCalls }) => hasCalls)) {
      for (const service of services) if (random.integer(2) === 0) service.respondToOne();
      return;
    }
    clock.advance(timeoutMs);
    clock.runTimers();
  };
  const task = new StreamTask(builder.topology, builder.topology.steps, {
    applicationId: "app",
    partition: 0,
    logger: silentLogger,
    clock,
    send: ({ key, value }) => sent.push(`${key}${value}`),
    openRows: () => assert.fail("there are no stores"),
    wake: () => {},
    requestCommit: () => {},
  });
  const records = Array.from({ length: recordsPerSeed }, (_, offset) => ({
    key: "abcde"[random.integer(5)] as string,
    value: `${offset}${["!", "?", hangingMark][random.integer(20)] ?? ""}`,
  }));
  const skipped = new Set<number>();
  const isDone = (offset: number): boolean =>
    skipped.has(offset) || sent.filter((one) => one.slice(1) === `${offset}++`).length === 2;
  const skipFailed = (error: unknown): void => {
    assert(error instanceof StepError && error.record !== undefined, String(error));
    skipped.add(error.record.offset);
    task.skip();
  };
  const respondToAll = async (until: Promise<void>): Promise<void> => {
    let isOver = false;
    const over = until.catch(skipFailed).finally(() => {
      isOver = true;
    });
    while (!isOver) {
      respondToSome();
      await setImmediate();
    }
    await over;
  };
  let added = 0;
  while (task.waiting > 0 || added < recordsPerSeed) {
    for (let count = random.integer(8); count > 0 && added < recordsPerSeed; count--, added++) {
      const { key, value } = records[added] as (typeof records)[number];
      const bytes = { key: Buffer.from(key), value: Buffer.from(value) };
      task.add({ topic: "in", partition: 0, offset: added, timestamp: added, headers: [], ...bytes });
    }
    try {
      while (task.processNext());
    } catch (error) {
      skipFailed(error);
    }
    respondToSome();
    await setImmediate();
    if (random.integer(20) === 0) await respondToAll(task.drained());
    const done = task.done.get("in")?.offset ?? 0;
    for (let offset = 0; offset < done; offset++) assert(isDone(offset), `seed ${seed}: ${offset} is before ${done}`);
  }
  assert.equal(task.done.get("in")?.offset, recordsPerSeed);
  for (const service of services) assert(service.atOnceMax <= concurrency);
  for (const key of "abcde") {
    const expected = records.flatMap((record, offset) =>
      record.key === key && !skipped.has(offset) ? [offset, offset] : [],
    );
    const emitted = sent.filter((one) => one.startsWith(key)).map((one) => Number.parseInt(one.slice(1), 10));
    assert.deepEqual(emitted, expected, `seed ${seed}, key ${key}`);
  }
}
