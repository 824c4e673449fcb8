/** The part of `node:assert` that the simulation and the packages use, for web pages. */
class AssertionError extends Error {
  override readonly name = "AssertionError";
}

function assert(value: unknown, message?: string): asserts value {
  if (!value) throw new AssertionError(message ?? "assertion failed");
}

function equal(actual: unknown, expected: unknown, message?: string): void {
  assert(Object.is(actual, expected), `${message ?? "not equal"}: ${String(actual)} is not ${String(expected)}`);
}

/** Supports plain data only. */
function deepEqual(actual: unknown, expected: unknown, message?: string): void {
  const [text, expectedText] = [JSON.stringify(actual), JSON.stringify(expected)];
  assert(text === expectedText, `${message ?? "not equal"}: ${text} is not ${expectedText}`);
}

function fail(message?: string): never {
  throw new AssertionError(message ?? "failed");
}

export default Object.assign(assert, { equal, strictEqual: equal, deepEqual, fail, ok: assert, AssertionError });
