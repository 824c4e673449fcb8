/** The arguments of a handler and the length of the backlog follow the form of the call. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { HandlerContext } from "./attempt.ts";
import { backlogMsMaxOf, withExpectedArguments } from "./run-defaults.ts";

const context = { attempt: 1 } as HandlerContext;
const withDefault = (_record: string, second: unknown = "default"): unknown => second;
const withContext = (_record: string, second: HandlerContext): unknown => second;
const wrapper = (...given: unknown[]): unknown => given[1];

test("a handler keeps its default parameter, unless the call has an option for retries", () => {
  assert.equal(withExpectedArguments(withDefault, {})("record", context), "default");
  assert.equal(withExpectedArguments(withDefault, { attempts: 3 })("record", context), context);
});

test("a handler gets the context if it declares that parameter, or forwards all arguments", () => {
  for (const handler of [withContext, wrapper])
    assert.equal(withExpectedArguments<string>(handler, {})("record", context), context);
});

test("the backlog is short for a handler that cannot see the signal of its context", () => {
  assert.equal(backlogMsMaxOf(withDefault, {}), 500);
  assert.equal(backlogMsMaxOf(withContext, {}), 15_000);
  assert.equal(backlogMsMaxOf(withDefault, { backlogMsMax: 7 }), 7);
});
