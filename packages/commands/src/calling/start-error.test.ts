/** These tests show which of several failures a command reports. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { StartError, unwrapSuppressedError } from "./start-error.ts";

test("unwrapSuppressedError returns the original error when disposal throws as well", () => {
  const first = new StartError("the disk is full");
  const work = () => {
    using _file = {
      [Symbol.dispose]() {
        throw new Error("cannot be closed");
      },
    };
    throw first;
  };
  let thrown: unknown;
  try {
    work();
  } catch (error) {
    thrown = error;
  }
  assert.notEqual(thrown, first);
  assert.equal(unwrapSuppressedError(thrown), first);
  assert.equal(unwrapSuppressedError(first), first);
});
