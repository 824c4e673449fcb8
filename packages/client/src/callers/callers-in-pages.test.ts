/** What pages have instead of `AsyncLocalStorage` finds out by V8's stack traces who calls. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { CallContext } from "./callers-in-pages.ts";

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test("in browsers, the AsyncLocalStorage substitute survives awaits and nested calls, and does not leak to concurrent work", async () => {
  const callers = new CallContext<string>();
  const send = async (): Promise<string | undefined> => {
    await turn();
    return callers.current;
  };
  const [first, second, beside] = await Promise.all([
    callers.run("first", async () => [callers.current, await send(), (await Promise.all([send()]))[0]]),
    callers.run("second", async () => send()),
    send(),
  ]);
  assert.deepEqual(first, ["first", "first", "first"]);
  assert.equal(second, "second");
  assert.equal(beside, undefined);
  assert.equal(callers.current, undefined);
});

test("in browsers, an async context set with markReader is visible only to that function and its callees", async () => {
  const callers = new CallContext<string>();
  const result = {
    get done(): boolean {
      callers.markReader("loop");
      return false;
    },
  };
  const send = async (): Promise<string | undefined> => {
    await turn();
    return callers.current;
  };
  const reader = async (): Promise<(string | undefined)[]> => {
    const before = callers.current;
    if (result.done) return [];
    await turn();
    return [before, callers.current, await send()];
  };
  assert.deepEqual(await reader(), [undefined, "loop", "loop"]);
  assert.equal(await send(), undefined);
});

test("the browser substitute for AsyncLocalStorage does not throw without Error.captureStackTrace", async () => {
  const callers = new CallContext<string>();
  const { captureStackTrace } = Error;
  try {
    Object.assign(Error, { captureStackTrace: undefined });
    callers.markReader("nobody");
    assert.equal(callers.current, undefined);
    const known = await callers.run("work", async () => callers.current);
    assert([undefined, "work"].includes(known));
  } finally {
    Object.assign(Error, { captureStackTrace });
  }
});
