/** Which settings of ksqlDB a session accepts, and which have an effect. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { defaultFormats, isSettingEffective, settingValueError } from "./settings.ts";

test("SET accepts the settings of ksqlDB, including those that have no effect", () => {
  for (const [name, value, isHeeded] of [
    ["ksql.variable.substitution.enable", "true", true],
    ["ksql.streams.auto.offset.reset", "earliest", true],
    ["ksql.create.or.replace.enabled", "true", false],
    ["ksql.functions.collect_list.limit", "10", false],
    ["ksql.streams.num.stream.threads", "4", false],
    ["ksql.streams.producer.linger.ms", "5", false],
  ] as const) {
    assert.equal(settingValueError(name, value), undefined, name);
    assert.equal(isSettingEffective(name), isHeeded, name);
  }
  assert.equal(settingValueError("ksql.streams.consumer.isolation.level", "read_committed"), undefined);
  assert.match(settingValueError("ksql.fail.on.deserialization.error", "true") ?? "", /supports only false/);
  assert.match(settingValueError("ksql.service.id", "other") ?? "", /Unknown setting ksql.service.id/);
  assert.match(settingValueError("auto.ofset.reset", "earliest") ?? "", /Did you mean auto.offset.reset/);
});

test("the setting for wrapping single values is accepted under its ksqlDB name and its earlier name", () => {
  for (const name of ["ksql.persistence.wrap.single.values", "ksql.persistence.wrap.single.value"])
    assert.equal(defaultFormats(new Map([[name, "false"]])).isWrapped, false);
});
