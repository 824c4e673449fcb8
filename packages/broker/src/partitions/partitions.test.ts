/**
 * When images become visible: in order, with their partitions open. Waiting for one does not wait for later ones; an
 * error that prevents one is reported.
 */
import assert from "node:assert";
import { test } from "node:test";
import { silentLogger } from "@samsa/env";
import { defaultLogConfig } from "@samsa/log";
import { emptyMetadataImage, MetadataDelta, type MetadataImage } from "@samsa/metadata/image";
import { TestPartitionContext } from "../replication/test-partition-context.ts";
import { ReplicaDirectoryReporter } from "./directories/replica-directories.ts";
import { HostedPartitions } from "./partitions.ts";
import { openTestLogStore } from "./test-log-store.ts";

const nodeId = 1;
const topicIds = { a: "kiRzcid2TNO3JShn3dDf-A", b: "AQIDBAUGBwgJCgsMDQ4PEA" } as const;

/** Keeps every image with new partitions but the first from becoming visible until `released` is resolved. */
class SlowDirectories extends ReplicaDirectoryReporter {
  readonly released = Promise.withResolvers<void>();
  #images = 0;

  override async assign(): Promise<void> {
    if (this.#images++ > 0) await this.released.promise;
  }
}

async function setUp(onVisible: (image: MetadataImage) => void = () => {}) {
  const { store, settle, world } = await openTestLogStore(nodeId);
  const replicaDirectories = new SlowDirectories({ nodeId, logger: silentLogger });
  const failures: unknown[] = [];
  const partitions = new HostedPartitions({
    nodeId,
    store,
    logger: silentLogger,
    context: new TestPartitionContext(nodeId, world.clock),
    logConfigFor: () => defaultLogConfig,
    replicaDirectories,
    onVisible,
    failed: (error) => void failures.push(error),
  });
  return { settle, store, partitions, replicaDirectories, failures };
}

/** `before` with an additional topic of one partition, led by this node. */
function withTopic(before: MetadataImage, name: keyof typeof topicIds): { delta: MetadataDelta; image: MetadataImage } {
  const topicId = topicIds[name];
  const delta = new MetadataDelta(before);
  delta.replay({ type: "TopicRecord", version: 0, message: { name, topicId, hasDefaultReplicas: false } });
  delta.replay({
    type: "PartitionRecord",
    version: 2,
    message: {
      partitionId: 0,
      topicId,
      replicas: [nodeId],
      isr: [nodeId],
      removingReplicas: [],
      addingReplicas: [],
      leader: nodeId,
      leaderRecoveryState: 0,
      leaderEpoch: 0,
      partitionEpoch: 0,
      directories: [],
      eligibleLeaderReplicas: null,
      lastKnownElr: null,
    },
  });
  return { delta, image: delta.apply(before.provenance) };
}

test("a wait for pending metadata updates ends when they are applied, even if newer updates have arrived", async () => {
  const { settle, store, partitions, replicaDirectories } = await setUp();
  const first = withTopic(emptyMetadataImage, "a");
  const second = withTopic(first.image, "b");
  partitions.onMetadataUpdate(first.delta, first.image);
  const firstSettled = partitions.settled();
  partitions.onMetadataUpdate(second.delta, second.image);
  const bothSettled = partitions.settled();
  assert.strictEqual(partitions.visible, emptyMetadataImage);
  await settle(firstSettled);
  assert.strictEqual(partitions.visible, first.image);
  replicaDirectories.released.resolve();
  await settle(bothSettled);
  assert.strictEqual(partitions.visible, second.image);
  await settle(partitions.settled());
  await settle(store.close());
});

test("an error while a metadata image is applied stops the node, rejects waiting callers and publishes no further image", async () => {
  const error = new Error("not to be shown");
  const shown: MetadataImage[] = [];
  const { settle, store, partitions, failures } = await setUp((image) => {
    shown.push(image);
    throw error;
  });
  const first = withTopic(emptyMetadataImage, "a");
  const second = withTopic(first.image, "b");
  partitions.onMetadataUpdate(first.delta, first.image);
  partitions.onMetadataUpdate(second.delta, second.image);
  await assert.rejects(settle(partitions.settled()), error);
  assert.deepStrictEqual(failures, [error]);
  await assert.rejects(partitions.settled(), error);
  assert.throws(() => partitions.onMetadataUpdate(new MetadataDelta(second.image), second.image), error);
  assert.strictEqual(shown.length, 1);
  await settle(store.close());
});

test("an error while a broker applies a metadata update synchronously is thrown to the caller and to waiters", async () => {
  const error = new Error("not to be shown");
  const { settle, store, partitions, failures } = await setUp(() => {
    throw error;
  });
  assert.throws(() => partitions.onMetadataUpdate(new MetadataDelta(emptyMetadataImage), emptyMetadataImage), error);
  await assert.rejects(partitions.settled(), error);
  assert.deepStrictEqual(failures, []);
  await settle(store.close());
});

test("retention deletes nothing from a newly opened log until the broker knows whether the topic has an Iceberg table", async () => {
  const heldFrom = (): number | undefined => partitions.get("a", 0)?.log.heldFrom;
  const whenVisible: (number | undefined)[] = [];
  const { settle, store, partitions } = await setUp((): void => void whenVisible.push(heldFrom()));
  const { delta, image } = withTopic(emptyMetadataImage, "a");
  partitions.onMetadataUpdate(delta, image);
  await settle(partitions.settled());
  assert.deepStrictEqual(whenVisible, [0]);
  assert.strictEqual(heldFrom(), Number.POSITIVE_INFINITY);
  await settle(store.close());
});
