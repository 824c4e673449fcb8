/** Which topics the console hides by default. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { isInternalTopic } from "./internal-topics.ts";

test("the topics of registry, Connect and SQL are internal, and users' topics with similar names are not", () => {
  const internal = ["_schemas", "connect-status", "_samsa-sql-default_-statements", "_confluent-ksql-a_command_topic"];
  const names = [...internal, "_schemas-copy", "connect-orders", "_orders", "TOTALS"];
  assert.deepEqual(
    names.filter((name) => isInternalTopic({ name, isInternal: false })),
    internal,
  );
  assert(isInternalTopic({ name: "__consumer_offsets", isInternal: true }));
});
