/** A value beside the newest ones of its topic. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findShapeDifference } from "./json-shape.ts";

const orders = ['{"item":"a","cents":1,"note":"x"}', '{"item":"b","cents":2}', '{"item":"c","cents":3,"note":null}'];

test("a value that is no object, has another type or lacks a field differs from JSON objects", () => {
  for (const text of ["test", "", "[]", "null", '{"item":'])
    assert.match(findShapeDifference(orders, text) ?? "", /are JSON objects, but this one is not/);
  assert.match(findShapeDifference(orders, '{"item":"d","cents":"4"}') ?? "", /a number in "cents", .* has a string/);
  assert.match(findShapeDifference(orders, '{"item":"d"}') ?? "", /a number in "cents", .* lacks the field/);
  assert.match(findShapeDifference(orders.slice(0, 1), '{"test":1}') ?? "", /"item", .* lacks the field/);
});

test("optional, null and new fields are no difference, nor is a field that few records have", () => {
  for (const text of ['{"item":"d","cents":4}', ' {"item":null,"cents":4.5,"note":5,"gift":true}'])
    assert.equal(findShapeDifference(orders, text), undefined);
  assert.equal(findShapeDifference(['{"type":"Opened","owner":"Anna"}'], '{"type":"Paid","cents":1}'), undefined);
});

test("any value fits a topic that is empty or has other values, and any object one whose values were cut", () => {
  assert.equal(findShapeDifference([], "test"), undefined);
  assert.equal(findShapeDifference([...orders, "text"], "test"), undefined);
  assert.equal(findShapeDifference(['{"item":"a very lo'], "{}"), undefined);
});
