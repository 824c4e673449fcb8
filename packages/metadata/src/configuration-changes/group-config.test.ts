/** Group configurations outside the broker's bounds are refused with Kafka's messages. */
import assert from "node:assert";
import { test } from "node:test";
import { BrokerConfig } from "../configuration/broker-config.ts";
import { groupConfigError } from "./group-config.ts";

test("a group config must be within the minimum and maximum of the broker config", () => {
  const broker = BrokerConfig.ofFile(new Map());
  const error = (name: string, value: string) => groupConfigError(new Map([[name, value]]), broker);
  const over: readonly [name: string, value: string, bound: string][] = [
    ["consumer.session.timeout.ms", "100000", "in the range 45000 to 60000 inclusive."],
    ["share.delivery.count.limit", "1000", "in the range 2 to 10 inclusive."],
    ["share.partition.max.record.locks", "100000", "in the range 100 to 4000 inclusive."],
    ["streams.num.standby.replicas", "50", "less than or equal to 2"],
    ["streams.num.warmup.replicas", "50", "less than or equal to 20"],
    ["streams.task.offset.interval.ms", "5", "greater than or equal to 15000"],
  ];
  for (const [name, value, bound] of over) assert.strictEqual(error(name, value), `${name} must be ${bound}`);
  const strict = BrokerConfig.ofFile(new Map([["group.share.min.partition.max.record.locks", "1000"]]));
  assert.strictEqual(
    groupConfigError(new Map([["share.partition.max.record.locks", "500"]]), strict),
    "share.partition.max.record.locks must be in the range 1000 to 4000 inclusive.",
  );
  assert.strictEqual(error("streams.num.standby.replicas", "2"), undefined);
});

test("an unsupported group config is rejected by name", () => {
  const broker = BrokerConfig.ofFile(new Map());
  const error = (name: string, value: string) => groupConfigError(new Map([[name, value]]), broker);
  assert.match(error("streams.assignor.name", "other") ?? "", /sticky is the only assignor\.$/);
  assert.strictEqual(error("streams.assignor.name", "sticky"), undefined);
});
