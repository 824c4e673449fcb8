/** Samsa's own configuration keys are accepted beside Kafka's, validated at the start, and applied to the node. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { nodeConfigOf } from "./node-config.ts";
import { oneNodeSettings } from "./one-node-defaults.ts";
import { auditLevelOf } from "./own-keys.ts";
import { checkedProperties } from "./server-properties.ts";

const settings = (own: Record<string, string>) => new Map([...oneNodeSettings, ...Object.entries(own)]);

test("the scrub is on at a low rate unless it is set otherwise", () => {
  const scrubOf = (own: Record<string, string>) => {
    const { config, warnings } = checkedProperties(settings(own), { unknownKeys: "refused" });
    assert.deepEqual(warnings, []);
    return nodeConfigOf(config).logs.scrub;
  };
  assert.deepEqual(scrubOf({}), { intervalMs: 604_800_000, bytesPerSecondMax: 4_194_304 });
  assert.deepEqual(
    scrubOf({ "samsa.log.scrub.interval.ms": "1000", "samsa.log.scrub.max.bytes.per.second": "100000" }),
    { intervalMs: 1000, bytesPerSecondMax: 100_000 },
  );
  assert.equal(scrubOf({ "samsa.log.scrub.interval.ms": "-1" }).intervalMs, Number.POSITIVE_INFINITY);
});

test("a value that is no number in range, and a slip of the pen, are refused by name", () => {
  for (const value of ["often", "-2", "1.5", ""])
    assert.throws(
      () => checkedProperties(settings({ "samsa.log.scrub.interval.ms": value })),
      /samsa\.log\.scrub\.interval\.ms/,
    );
  assert.throws(() => checkedProperties(settings({ "samsa.log.scrub.max.bytes.per.second": "0" })), /at least 1/);
  const { warnings } = checkedProperties(settings({ "samsa.log.scrub.intervall.ms": "5" }));
  assert.match(warnings[0] ?? "", /did you mean samsa\.log\.scrub\.interval\.ms\?/);
});

test("the audit log may have a level of its own", () => {
  const levelOf = (own: Record<string, string>) => {
    const { config } = checkedProperties(settings(own), { unknownKeys: "refused" });
    return auditLevelOf(config.layers.fixed);
  };
  assert.deepEqual([levelOf({}), levelOf({ "samsa.audit.level": "DEBUG" })], [undefined, "debug"]);
  assert.throws(
    () => levelOf({ "samsa.audit.level": "all" }),
    /samsa\.audit\.level: expected one of debug, info, warn, error/,
  );
});
