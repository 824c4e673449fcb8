/** Topic configuration: overrides and broker defaults as typed values, and the validation of changes. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BrokerConfig } from "./broker-config.ts";
import { buildTopicLogConfig, topicConfigsError } from "./topic-config.ts";

const broker = (settings: Record<string, string> = {}) => BrokerConfig.ofFile(new Map(Object.entries(settings)));
const errorOf = (overrides: Record<string, string>, existing: Record<string, string> = {}) =>
  topicConfigsError(new Map(Object.entries(overrides)), new Map(Object.entries(existing)), broker());

test("the default topic config equals Kafka's, with Samsa's rules for old records and quiet logs", () => {
  assert.deepEqual(buildTopicLogConfig(new Map(), broker()), {
    segmentBytes: 1073741824,
    segmentMs: 604800000,
    segmentJitterMs: 0,
    segmentIndexBytes: 10485760,
    indexIntervalBytes: 4096,
    maxMessageBytes: 1048588,
    maxDecompressedMessageBytes: 2147483639,
    retentionBytes: Number.POSITIVE_INFINITY,
    agesFromArrival: true,
    quietCompactionMs: 604_800_000,
    retentionMs: 604800000,
    remoteStorageEnable: false,
    remoteLogCopyDisable: false,
    remoteCopyLagMs: 0,
    remoteCopyLagBytes: Number.POSITIVE_INFINITY,
    localRetentionBytes: Number.POSITIVE_INFINITY,
    localRetentionMs: 604800000,
    flushMessages: Number.POSITIVE_INFINITY,
    flushMs: Number.POSITIVE_INFINITY,
    fileDeleteDelayMs: 60000,
    cleanupCompact: false,
    cleanupDelete: true,
    compressionType: "producer",
    compressionLevels: { gzip: -1, lz4: 9, zstd: 3 },
    messageTimestampType: "CreateTime",
    messageTimestampBeforeMaxMs: Number.POSITIVE_INFINITY,
    messageTimestampAfterMaxMs: 3600000,
    preallocate: false,
    minCleanableDirtyRatio: 0.5,
    minCompactionLagMs: 0,
    maxCompactionLagMs: Number.POSITIVE_INFINITY,
    deleteRetentionMs: 86400000,
    minInSyncReplicas: 1,
    scrubEnable: true,
    keyIndex: "off",
    retentionResumeMs: 0,
    isBeingRestored: false,
    isStandby: false,
  });
});

test("broker configs are a topic's defaults after unit conversion, and topic configs override them", () => {
  const settings = { "log.retention.hours": "2", "log.roll.hours": "3", "log.flush.scheduler.interval.ms": "9000" };
  const config = buildTopicLogConfig(new Map([["segment.ms", " 77 "]]), broker(settings));
  assert.equal(config.retentionMs, 7_200_000);
  assert.equal(config.segmentMs, 77);
  assert.equal(config.flushMs, 9000);
  assert.equal(
    buildTopicLogConfig(new Map(), broker({ "log.retention.minutes": "-3" })).retentionMs,
    Number.POSITIVE_INFINITY,
  );
});

test("internal.segment.bytes overrides segment.bytes and its minimum", () => {
  assert.equal(buildTopicLogConfig(new Map([["internal.segment.bytes", "1000"]]), broker()).segmentBytes, 1000);
});

test("a topic config from an older release that is now out of range is ignored", () => {
  const config = buildTopicLogConfig(
    new Map([["segment.bytes", "100000"]]),
    broker({ "log.segment.bytes": "2000000" }),
  );
  assert.equal(config.segmentBytes, 2_000_000);
});

test("a topic with an empty cleanup.policy has neither deletion nor compaction enabled", () => {
  const config = buildTopicLogConfig(new Map([["cleanup.policy", ""]]), broker());
  assert.deepEqual([config.cleanupCompact, config.cleanupDelete], [false, false]);
});

test("invalid topic configs are rejected with the messages of Kafka's controller", () => {
  const refusals = [
    [{ foo: "1", "retention.ms": "abc" }, "Unknown topic config name: foo"],
    [{ "retention.ms": "abc" }, "Invalid value abc for configuration retention.ms: Not a number of type LONG"],
    [
      { "min.compaction.lag.ms": "10", "max.compaction.lag.ms": "5" },
      "conflict topic config setting min.compaction.lag.ms (10) > max.compaction.lag.ms (5)",
    ],
    [
      { "remote.storage.enable": "true" },
      "Tiered Storage functionality is disabled in the broker. Topic cannot be configured with remote log storage. Start all nodes, also the controllers, with samsa start --remote-storage LOCATION (remote.log.storage.system.enable).",
    ],
    [{ "segment.bytes": "5" }, "Invalid value 5 for configuration segment.bytes: Value must be at least 1048576"],
    [
      { "cleanup.policy": "x" },
      "Invalid value x for configuration cleanup.policy: String must be one of: compact, delete",
    ],
  ] as const;
  for (const [overrides, error] of refusals) assert.equal(errorOf(overrides as Record<string, string>), error);
  assert.equal(
    errorOf({ "local.retention.ms": "5", "retention.ms": "1", "cleanup.policy": "compact,compact" }),
    undefined,
  );
});

test("removing the remote.storage.enable override from a tiered topic is rejected", () => {
  const existing = { "remote.storage.enable": "true" };
  for (const overrides of [{}, { "remote.log.delete.on.disable": "true" }])
    assert.match(errorOf(overrides, existing) ?? "", /^Tiered storage can only be switched off while/);
});

test("a retention or a time of compaction that a user has set works as in Kafka, even with Kafka's default value", () => {
  const ownRules = (topic: Record<string, string>, broker: Record<string, string> = {}): boolean[] => {
    const config = buildTopicLogConfig(
      new Map(Object.entries(topic)),
      BrokerConfig.ofFile(new Map(Object.entries(broker))),
    );
    return [config.agesFromArrival === true, config.quietCompactionMs !== undefined];
  };
  assert.deepStrictEqual(ownRules({ "retention.bytes": "1000" }), [true, true]);
  assert.deepStrictEqual(ownRules({ "retention.ms": "604800000" }), [false, true]);
  assert.deepStrictEqual(ownRules({}, { "log.retention.hours": "168" }), [false, true]);
  assert.deepStrictEqual(ownRules({ "min.cleanable.dirty.ratio": "0.5" }), [true, false]);
  assert.deepStrictEqual(ownRules({}, { "log.cleaner.max.compaction.lag.ms": "1000" }), [true, false]);
});
