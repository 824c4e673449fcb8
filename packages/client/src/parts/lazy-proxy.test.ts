/** A part of the client that a page loads late gets every call once, in order, and as if it had always been there. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createLazyProxy } from "./lazy-proxy.ts";

interface Part {
  readonly waiting: number;
  send(value: string): Promise<string>;
  close(): Promise<void>;
  [Symbol.asyncIterator](): AsyncGenerator<string>;
}

function setUp() {
  const calls: string[] = [];
  const loading: PromiseWithResolvers<void>[] = [];
  let unused = 0;
  const part: Part = {
    waiting: 7,
    async send(value) {
      calls.push(value);
      if (value === "bad") throw new Error("refused");
      return value;
    },
    async close() {
      calls.push("close");
    },
    async *[Symbol.asyncIterator]() {
      yield* ["a", "b"];
    },
  };
  const load = async (): Promise<Part> => {
    const next = Promise.withResolvers<void>();
    loading.push(next);
    await next.promise;
    return part;
  };
  const stand = createLazyProxy<Part>(load, { values: { waiting: 0 }, closed: () => void unused++ });
  return { calls, loading, stand, unused: () => unused };
}

test("calls made before, during and after the loading of a lazy module keep their order", async () => {
  const { calls, loading, stand } = setUp();
  assert.equal(stand.waiting, 0);
  const results = [stand.send("1"), stand.send("2")];
  loading[0]?.resolve();
  for (let index = 3; index < 30; index++) {
    results.push(stand.send(String(index)));
    await null;
  }
  assert.deepEqual(await Promise.all(results), calls);
  assert.deepEqual(
    calls,
    Array.from({ length: 29 }, (_, index) => String(index + 1)),
  );
  assert.equal(loading.length, 1);
  assert.equal(stand.waiting, 7);
});

test("the proxy of a lazily loaded module can be awaited, and iterated with for await, before the module has loaded", async () => {
  const { loading, stand } = setUp();
  const same = await Promise.resolve(stand);
  const read: string[] = [];
  const reading = (async () => {
    for await (const value of same) read.push(value);
  })();
  loading[0]?.resolve();
  await reading;
  assert.deepEqual(read, ["a", "b"]);
});

test("a failure to load a lazy module rejects the calls with a retriable error, and the next call retries", async () => {
  const { calls, loading, stand } = setUp();
  const first = stand.send("1");
  loading[0]?.reject(new TypeError("Failed to fetch"));
  await assert.rejects(first, { code: "CONNECTION_FAILED", retriable: true });
  const second = stand.send("2");
  loading[1]?.resolve();
  assert.equal(await second, "2");
  assert.deepEqual(calls, ["2"]);
});

test("closing an unused lazy module does not load the module, and the module stays closed", async () => {
  const { calls, loading, stand, unused } = setUp();
  await stand.close();
  assert.equal(unused(), 1);
  assert.equal(loading.length, 0);
  const lazy = stand.send("1");
  loading[0]?.resolve();
  await lazy;
  assert.deepEqual(calls, ["close", "1"]);
});

test("a failure to load a lazy module is reported even if the call is not awaited", async () => {
  const { calls, loading, stand } = setUp();
  void stand.send("1");
  loading[0]?.reject(new TypeError("Failed to fetch"));
  await new Promise((resolve) => setImmediate(resolve));
  await assert.rejects(stand.close(), { code: "CONNECTION_FAILED" });
  await stand.close();
  assert.deepEqual(calls, []);
  assert.equal(JSON.stringify({ stand }), '{"stand":{}}');
});
