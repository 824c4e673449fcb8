/** The turns that handlers leave to the event loop, with a simulated clock. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Clock } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { HandlerPacer } from "./handler-pacer.ts";

interface Loop {
  readonly clock: Clock;
  /** The time passes, but no event is handled. */
  readonly block: (ms: number) => void;
  /** The number of turns of the event loop that the pacers have asked for. */
  readonly turns: () => number;
}

async function withLoop(work: (loop: Loop) => Promise<unknown>): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const inner = simulation.world("application").clock;
  let blockedMs = 0;
  let turns = 0;
  const clock: Clock = {
    nowMs: () => inner.nowMs(),
    monotonicMs: () => inner.monotonicMs() + blockedMs,
    setTimer: (delayMs, callback) => inner.setTimer(delayMs, callback),
    defer(callback) {
      turns++;
      inner.defer(callback);
    },
  };
  const block = (ms: number): void => {
    blockedMs += ms;
  };
  await simulation.settle(work({ clock, block, turns: () => turns }), { eventsMax: 1000 });
}

async function handle(pacer: HandlerPacer, handler: () => unknown): Promise<void> {
  for (let pause = pacer.pause(); pause !== undefined; pause = pacer.pause()) await pause;
  await handler();
}

test("fast handlers cost two turns of the event loop for each slice", () =>
  withLoop(async ({ clock, block, turns }) => {
    const pacer = new HandlerPacer(clock);
    for (let count = 0; count < 6400; count++) await handle(pacer, () => block(1 / 128));
    assert.equal(turns(), 19);
  }));

test("concurrent handlers start in order and in separate turns, also if they await before they compute", () =>
  withLoop(async ({ clock, block, turns }) => {
    const pacer = new HandlerPacer(clock);
    const started: string[] = [];
    const compute = async (name: string): Promise<void> => {
      await Promise.resolve().then(() => Promise.resolve());
      started.push(`${name} in turn ${turns()}`);
      block(10);
    };
    await Promise.all(["a", "b", "c"].map((name) => handle(pacer, () => compute(name))));
    assert.deepEqual(started, ["a in turn 1", "b in turn 3", "c in turn 5"]);
  }));

test("a consumer with fast handlers gets whole slices beside one with slow handlers", () =>
  withLoop(async ({ clock, block }) => {
    let order = "";
    const consume = async (name: string, count: number, ms: number): Promise<void> => {
      const pacer = new HandlerPacer(clock);
      const handler = (): void => {
        order += name;
        block(ms);
      };
      for (let done = 0; done < count; done++) await handle(pacer, handler);
    };
    await Promise.all([consume("S", 3, 50), consume("f", 10, 1)]);
    assert.match(order, /^S+f{5}Sf{5}S*$/);
  }));

test("consumers whose handlers await I/O share a slice if other work blocks the event loop", () =>
  withLoop(async ({ clock, block, turns }) => {
    const pacers = Array.from({ length: 10 }, () => new HandlerPacer(clock));
    await handle(new HandlerPacer(clock), () => {});
    block(6);
    const started: number[] = [];
    await Promise.all(pacers.map((pacer) => handle(pacer, () => started.push(turns()))));
    assert.deepEqual(started, Array(10).fill(3));
  }));

for (const [blockedMs, freeMs] of [
  [50, 0],
  [4000, 80],
  [60_000, 250],
] as const)
  test(`after a handler of ${blockedMs} ms the event loop stays free for ${freeMs} ms`, () =>
    withLoop(async ({ clock, block }) => {
      const pacer = new HandlerPacer(clock);
      await handle(pacer, () => block(blockedMs));
      const endMs = clock.monotonicMs();
      await handle(pacer, () => {});
      assert.equal(clock.monotonicMs() - endMs, freeMs);
    }));

test("500 waiting handlers start in order and are woken about once each, also if some give up", () =>
  withLoop(async ({ clock, block }) => {
    const pacer = new HandlerPacer(clock);
    const numbers = Array.from({ length: 500 }, (_, number) => number);
    const started: number[] = [];
    let wakeups = 0;
    const run = async (number: number): Promise<void> => {
      for (let pause = pacer.pause(); pause !== undefined; pause = pacer.pause()) {
        await pause;
        wakeups++;
        if (number % 50 === 7) break;
      }
      started.push(number);
      block(0.1);
    };
    await Promise.all(numbers.map(run));
    assert.deepEqual(started, numbers);
    assert(wakeups < 2 * numbers.length, `${wakeups} wakeups`);
  }));
