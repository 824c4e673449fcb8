/** These tests are about errors that belong to no record. Bad records themselves are tested on a node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inspect } from "node:util";
import { KafkaError } from "@samsa/client";
import { silentLogger } from "@samsa/env";
import { StepError } from "../runtime/step-error.ts";
import { handleBadRecord } from "./bad-records.ts";

const quiet = { logger: silentLogger, applicationId: "shop", nowMs: 0 };

test("a disk error stops a streams application, regardless of onBadRecord", () => {
  const record = { topic: "in", partition: 0, offset: 7, timestamp: 0, key: null, value: null, headers: [] };
  const error = new StepError("counting", record, new KafkaError("KAFKA_STORAGE_ERROR", "a checksum is wrong"));
  const context = { ...quiet, send: () => assert.fail("nothing is to be sent") };
  assert.throws(() => handleBadRecord(error, "skip", context), error);
});

test("an error in a processor's timer stops the application with onBadRecord: stop, and is otherwise logged", () => {
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void warnings.push(message) };
  const context = { ...quiet, logger, send: () => assert.fail("there is no record to send") };
  const error = new StepError("sweeping", undefined, new Error("no service"));
  assert.throws(() => handleBadRecord(error, "stop", context), error);
  handleBadRecord(error, "skip", context);
  handleBadRecord(error, { deadLetterTopic: "dead" }, context);
  const warning =
    "A result without an input record is skipped, and a timer will run again: sweeping failed in a timer: no service";
  assert.deepEqual(warnings, [warning, warning]);
});

test("onBadRecord gets an error with the fields of 0.8, and one that ends the application prints its record as text", () => {
  const key = Buffer.from("p1");
  const record = { topic: "in", partition: 0, offset: 7, timestamp: 0, key, value: null, headers: [] };
  const error = new StepError("counting", record, new Error("no depot"));
  const stop = (given: StepError): "stop" => {
    assert.deepEqual({ ...given }, { name: "StepError", step: "counting", record });
    assert.match(inspect(given), /offset: 7/);
    return "stop";
  };
  for (const choice of [stop, "stop"] as const)
    assert.throws(
      () => handleBadRecord(error, choice, { ...quiet, send: undefined }),
      (thrown: StepError) => {
        assert.equal({ ...thrown }.record, record);
        assert.match(inspect(thrown, { customInspect: false }), /key: 'p1'/);
        assert.doesNotMatch(inspect(thrown, { customInspect: false }), /Buffer/);
        return true;
      },
    );
});
