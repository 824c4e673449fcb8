/** Which settings of a node have no effect. `packages/samsa` tests the log, the findings and their commands. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BrokerConfig } from "@samsa/metadata/configuration";
import { emptyMetadataImage } from "@samsa/metadata/image";
import { findIneffectiveSettings } from "./ineffective-settings.ts";

type Settings = Readonly<Record<string, string>>;

function find(file: Settings, clusterWide: Settings = {}, perBroker: Settings = {}): string[] {
  const layer = (settings: Settings) => new Map(Object.entries(settings));
  const config = new BrokerConfig({ fixed: layer(file), clusterWide: layer(clusterWide), perBroker: layer(perBroker) });
  const checked = { keys: Object.keys(file), unknownKeys: [] };
  return findIneffectiveSettings({ nodeId: 7, config, image: emptyMetadataImage }, checked).map(
    ({ setting, reason, advice, command }) => `${setting}: ${reason}. ${advice} ${command}`,
  );
}

test("a dynamic value is no finding if it is the file's in another spelling or unit", () => {
  const file = { "log.retention.hours": "2", "log.cleanup.policy": "compact, delete", "min.insync.replicas": " 2" };
  const same = { "log.retention.ms": "7200000", "log.cleanup.policy": "compact,delete", "min.insync.replicas": "2" };
  assert.deepEqual(find(file, same), []);
  assert.deepEqual(find({ "log.retention.hours": "-1" }, { "log.retention.ms": "-1" }), []);
});

test("a broker's own dynamic value that is the file's hides another cluster-wide one", () => {
  const [own, other] = [{ "message.max.bytes": "500" }, { "message.max.bytes": "900" }];
  assert.deepEqual(find(own, other, own), []);
});

test("each dynamic value that overrides a retention has its command, which warns of deleted records", () => {
  assert.deepEqual(find({ "log.retention.hours": "2" }, { "log.retention.ms": "-1" }, { "log.retention.ms": "5" }), [
    "log.retention.hours=2: this broker's dynamic setting log.retention.ms=5 has precedence. Remove it, or apply it, which may delete records: samsa configs alter --broker 7 --delete-config log.retention.ms",
    "log.retention.hours=2: the cluster-wide dynamic setting log.retention.ms=-1 has precedence. Remove it, or apply it, which may delete records: samsa configs alter --broker-defaults --delete-config log.retention.ms",
  ]);
});

test("a time in hours beside one in milliseconds is reported, unless it is the default", () => {
  assert.deepEqual(find({ "log.retention.hours": "168", "log.retention.ms": "5" }), []);
  assert.deepEqual(find({ "log.retention.hours": "2", "log.retention.ms": "5" }), [
    "log.retention.hours=2: log.retention.ms=5 has precedence. Remove one of them. null",
  ]);
});

test("an overridden password is reported without either value", () => {
  const key = "listener.name.ssl.ssl.keystore.password";
  const found = find({ [key]: "first-secret" }, {}, { [key]: "second-secret" });
  assert.equal(found.length, 1);
  assert.doesNotMatch(found.join(), /secret/);
});

test("a setting that Samsa ignores is reported only if it is not the default", () => {
  assert.deepEqual(find({ "num.network.threads": "3", "log.preallocate": "FALSE", "num.io.threads": "16" }), []);
  assert.match(find({ "log.preallocate": "true" }).join(), /^log.preallocate: Samsa accepts/);
});

test("a setting that exists only as a dynamic one is reported until the cluster has the same value", () => {
  const file = { "samsa.balancer.excluded.topics": "a, b", "leader.replication.throttled.rate": "5" };
  assert.deepEqual(
    find(file).map((line) => line.replace(/.*: samsa /, "")),
    [
      "configs alter --broker-defaults 'samsa.balancer.excluded.topics=[a,b]'",
      "configs alter --broker 7 leader.replication.throttled.rate=5",
    ],
  );
  assert.deepEqual(
    find(file, { "samsa.balancer.excluded.topics": "a,b" }, { "leader.replication.throttled.rate": "5" }),
    [],
  );
  assert.deepEqual(find({ "samsa.balancer.enable": "false" }), []);
});

test("log.dir is reported if log.dirs names another directory", () => {
  assert.deepEqual(find({ "log.dir": "/data", "log.dirs": "/data" }), []);
  assert.deepEqual(find({ "log.dir": "/data" }), []);
  assert.match(
    find({ "log.dir": "/data", "log.dirs": "data" }).join(),
    /^log.dir=\/data: log.dirs=data has precedence/,
  );
});

test("min.insync.replicas=1 in the file is reported while the cluster has the automatic minimum", () => {
  const file = { "min.insync.replicas": "1" };
  assert.deepEqual(find(file, { ...file, "samsa.min.insync.replicas.auto": "false" }), []);
  const [found = ""] = find(file, { ...file, "samsa.min.insync.replicas.auto": "true" });
  assert.match(found, /requires two replicas.*configs alter --broker-defaults min\.insync\.replicas=1$/);
});
