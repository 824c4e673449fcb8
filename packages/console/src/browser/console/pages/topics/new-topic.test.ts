/** The form for a new topic, as input for the server and as a command. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseNewTopicForm } from "./new-topic.ts";

const empty = { name: "orders", partitions: "", replicas: "", keeps: "", settings: "" };

test("empty fields of the new topic form use the brokers' defaults", () => {
  assert.deepEqual(parseNewTopicForm(empty), {
    input: { name: "orders", configs: {} },
    command: ["topics", "create", "orders"],
    problem: undefined,
  });
});

test("the new topic form's equivalent command has the entered partitions, replicas and configs", () => {
  const { input, command } = parseNewTopicForm({
    ...empty,
    partitions: "3",
    replicas: "2",
    settings: "a=b=c\n\n x = 1 ",
  });
  assert.deepEqual(input, { name: "orders", partitions: 3, replicationFactor: 2, configs: { a: "b=c", x: "1" } });
  assert.equal(
    command.join(" "),
    "topics create orders --partitions 3 --replication-factor 2 --config a=b=c --config x=1",
  );
});

test("the new topic form accepts durations and sizes with units", () => {
  const { input } = parseNewTopicForm({ ...empty, keeps: "3 days", settings: "segment.bytes=1 GB" });
  assert.deepEqual(input.configs, { "retention.ms": "259200000", "segment.bytes": "1073741824" });
  assert.equal(parseNewTopicForm({ ...empty, keeps: "no limit" }).input.configs["retention.ms"], "-1");
});

test("the new topic form accepts the usual settings of Kafka's tools", () => {
  const settings = "retention.ms=604800000\nlocal.retention.ms=60000\nretention.bytes=1073741824";
  assert.equal(parseNewTopicForm({ ...empty, settings }).problem, undefined);
});

test("the new topic form reports invalid input", () => {
  for (const keeps of ["3", "3600", "86400", "soon"])
    assert.match(parseNewTopicForm({ ...empty, keeps }).problem ?? "", /unit/);
  for (const settings of ["retention.ms=30", "a=b\nretention.bytes = 5", "local.retention.ms=30", "retention.ms=soon"])
    assert.match(parseNewTopicForm({ ...empty, settings }).problem ?? "", /unit/, settings);
  assert.match(parseNewTopicForm({ ...empty, keeps: "3 days", settings: "retention.ms=1 h" }).problem ?? "", /twice/);
  assert.equal(parseNewTopicForm({ ...empty, settings: "retention.ms=30 ms\nretention.bytes=-1" }).problem, undefined);
  assert.match(parseNewTopicForm({ ...empty, name: "my orders" }).problem ?? "", /name/);
  assert.match(parseNewTopicForm({ ...empty, partitions: "many" }).problem ?? "", /whole numbers/);
  assert.match(parseNewTopicForm({ ...empty, settings: "retention" }).problem ?? "", /not a setting/);
});
