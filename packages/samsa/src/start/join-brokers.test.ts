/** The listeners of brokers that join together. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { overridesWithShiftedPorts } from "./join-brokers.ts";

test("brokers that join together get distinct ports for overridden listeners", () => {
  const listenersOf = (listeners: string) =>
    [0, 1, 2].map((index) => overridesWithShiftedPorts([["listeners", listeners]], index, 3)[0]?.[1]);
  assert.deepEqual(listenersOf("A://[::1]:9092"), ["A://[::1]:9092", "A://[::1]:9093", "A://[::1]:9094"]);
  assert.deepEqual(listenersOf("A://h:9092,B://h:9093"), [
    "A://h:9092,B://h:9093",
    "A://h:9094,B://h:9095",
    "A://h:9096,B://h:9097",
  ]);
});
