/** Topics in a store: what is found, and that a damaged object or a refused topic does not keep the others back. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type ObjectContent, type ObjectStore, ObjectStoreError, type StoredObject, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import type { RemoteLogRecord } from "../metadata/remote-log-record.ts";
import { readTieredFixtureFiles } from "../testing/recorded-files.ts";
import { formatTopicManifest, topicManifestKey } from "./topic-manifest.ts";
import type { TopicToCreate } from "./topic-recovery.ts";
import {
  type TopicRecoveryRequest,
  type TopicRecoveryResponse,
  TopicRecoveryService,
} from "./topic-recovery-service.ts";

class MemoryStore implements ObjectStore {
  readonly location = "memory";
  readonly objects: Map<string, Buffer>;

  constructor() {
    const files = [...readTieredFixtureFiles()].filter(([name]) => name.startsWith("bucket/"));
    this.objects = new Map(files.map(([name, content]) => [name.slice("bucket/".length), content]));
  }

  /** The keys of a partition's manifests. */
  manifests(partition: string): string[] {
    return [...this.objects.keys()].filter((key) => key.startsWith(partition) && key.endsWith(".rsm-manifest"));
  }

  async put(key: string, content: ObjectContent): Promise<void> {
    const bytes = Buffer.alloc(content.sizeInBytes);
    await content.read(bytes, 0);
    this.objects.set(key, bytes);
  }

  putNew(): Promise<boolean> {
    throw new Error("recovery replaces objects");
  }

  async get(key: string): Promise<Buffer> {
    const found = this.objects.get(key);
    if (found === undefined) throw new ObjectStoreError("missing", key);
    return found;
  }

  async delete(keys: readonly string[]): Promise<void> {
    for (const key of keys) this.objects.delete(key);
  }

  async *list(prefix: string): AsyncIterable<StoredObject> {
    for (const [key, { length }] of this.objects) if (key.startsWith(prefix)) yield { key, sizeInBytes: length };
  }
}

const recordedMs = 1_797_900_000_000;
/** The seconds since 2020, which are above the epochs of lost records, too. */
const recoveredEpoch = 220_063_200;

async function withStore(
  body: (test: {
    readonly store: MemoryStore;
    readonly created: TopicToCreate[];
    readonly records: RemoteLogRecord[];
    readonly recover: (request: Partial<TopicRecoveryRequest>) => Promise<TopicRecoveryResponse>;
  }) => Promise<void>,
): Promise<void> {
  const simulation = createSimulation({ seed: 1 });
  const store = new MemoryStore();
  const created: TopicToCreate[] = [];
  const records: RemoteLogRecord[] = [];
  const { clock } = simulation.world("node");
  simulation.skewClock("node", recordedMs - clock.nowMs());
  const recoveries = new TopicRecoveryService({
    ...{ store, prefix: "", clusterId: "own", clock, logger: silentLogger, existing: () => undefined },
    async create(topic, { validateOnly }) {
      if (topic.topic === "packed") return "not this one";
      if (!validateOnly) created.push(topic);
      return undefined;
    },
    unknownTransactions: async () => [],
    write: async (_, record) => void records.push(record),
  });
  const recover = async (request: Partial<TopicRecoveryRequest>): Promise<TopicRecoveryResponse> => {
    for (;;) {
      const response = await recoveries.recover({ names: undefined, validateOnly: false, ...request });
      const isInProgress = response.topics.some(({ state }) => state === "waiting" || state === "recovering");
      if (!response.isReading && !isInProgress) return response;
    }
  };
  await simulation.settle(body({ store, created, records, recover }), { eventsMax: 100_000 });
}

const statesOf = ({ topics }: TopicRecoveryResponse) =>
  topics.map(({ name, state, problem }) => [name, state, problem]);

test("each topic is recovered from remote storage with its next leader epoch, and a rejected topic does not block the others", () =>
  withStore(async ({ created, records, recover }) => {
    assert.deepEqual(statesOf(await recover({})), [
      ["orders", "recovered", undefined],
      ["packed", "refused", "not this one"],
      ["sealed", "recovered", undefined],
    ]);
    const shown = created.map(({ topic, partitions, leaderEpoch }) => [topic, partitions, leaderEpoch]);
    assert.deepEqual(shown.toSorted(), [
      ["orders", 2, recoveredEpoch],
      ["sealed", 1, recoveredEpoch],
    ]);
    // Each segment has a record for its copy, and one for its end.
    assert.equal(records.length, 2 * (17 - 8));
  }));

test("topic recovery skips only the remote segment with a damaged manifest, and removes objects of interrupted copies", () =>
  withStore(async ({ store, records, recover }) => {
    const [damaged = "", missing = ""] = store.manifests("orders-");
    store.objects.set(damaged, Buffer.from("{"));
    store.objects.delete(missing);
    const [orders] = (await recover({ names: ["orders"] })).topics;
    assert.equal(orders?.segmentsDamaged, 1);
    assert.equal(orders?.segmentsRead, store.manifests("orders-").length + 1);
    assert.equal(records.length, 2 * (store.manifests("orders-").length - 1));
    assert.equal(store.objects.has(missing.replace(/rsm-manifest$/, "log")), false);
    assert.equal(store.objects.has(damaged), true);
  }));

test("a recovered topic's settings and partition count come from its topic manifest", () =>
  withStore(async ({ store, created, recover }) => {
    const topicId = "FTmg95M_SBidauakYgYv9A";
    const settings = { "retention.ms": "5", "remote.storage.enable": "true" };
    const manifest = { topic: "sealed", topicId, partitions: 7, settings, clusterId: "lost", isBeingRecovered: false };
    store.objects.set(topicManifestKey("", manifest), Buffer.from(formatTopicManifest(manifest)));
    await recover({ names: [`sealed-${topicId}`] });
    assert.deepEqual(created, [{ topic: "sealed", topicId, partitions: 7, settings, leaderEpoch: recoveredEpoch }]);
    const after = JSON.parse(store.objects.get(topicManifestKey("", manifest))?.toString() ?? "");
    assert.deepEqual([after.clusterId, after.isBeingRecovered], ["own", false]);
    store.objects.set(topicManifestKey("", manifest), Buffer.from("damaged"));
    assert.match(
      (await recover({ names: ["sealed"] })).topics[0]?.problem ?? "",
      /samsa-topic.json is damaged: topic: is not JSON/,
    );
  }));

test("recovering an unknown topic from remote storage is rejected, and a topic id selects between topics with the same name", () =>
  withStore(async ({ store, recover }) => {
    const other = "orders-AAAAAAAAAAAAAAAAAAAAAQ";
    for (const [key, content] of [...store.objects])
      if (key.startsWith("orders-")) store.objects.set(key.replace(/^orders-.{22}/, other), content);
    assert.deepEqual(statesOf(await recover({ names: ["nothing"] })), [
      ["nothing", "refused", "memory has no segments of this topic"],
    ]);
    assert.match((await recover({ names: ["orders"] })).topics[0]?.problem ?? "", /several topics with this name/);
    const [recovered, ...more] = (await recover({ names: [other] })).topics;
    assert.deepEqual([recovered?.state, more], ["recovered", []]);
  }));

for (const prefix of ["shop/", "eu-"])
  test(`topic recovery ignores the topics of a cluster with the longer prefix ${prefix}`, () =>
    withStore(async ({ store, recover }) => {
      for (const [key, content] of [...store.objects]) store.objects.set(prefix + key, content);
      const names = (await recover({})).topics.map(({ name }) => name);
      assert.deepEqual(names, ["orders", "packed", "sealed"]);
    }));
