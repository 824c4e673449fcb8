/** An image is the same whether it was built live, from the log, or from a snapshot and the rest of the log. */
import assert from "node:assert";
import test from "node:test";
import { silentLogger } from "@samsa/env";
import * as fc from "fast-check";
import {
  buildBrokerHeartbeat,
  buildBrokerRegistration,
  type ControllerTestBed,
  createControllerTestBed,
  testDirectoryIdOfBroker,
} from "../controller/controller-test-bed.ts";
import { emptyMetadataImage, imageToRecords, type MetadataImage } from "../image/metadata-image.ts";
import type { MetadataRecord } from "../records/metadata-record.ts";
import { MetadataLogReplayer } from "./log-replay.ts";
import { MetadataLoader } from "./metadata-loader.ts";

const v = (apiVersion: number) => ({ apiVersion });
const name = fc.constantFrom("a", "b", "c", "d.e", "d_e");
const brokerId = fc.constantFrom(1, 2, 3);

type Command = (bed: ControllerTestBed) => unknown;

const createTopic = fc
  .record({
    name,
    partitions: fc.integer({ min: 0, max: 90 }),
    factor: fc.integer({ min: 1, max: 3 }),
    config: fc.boolean(),
  })
  .map(({ name, partitions, factor, config }): Command => {
    const configs = config ? [{ name: "retention.ms", value: "1000" }] : [];
    const topic = { name, numPartitions: partitions, replicationFactor: factor, assignments: [], configs };
    return ({ controller }) =>
      controller.requests.createTopics({ topics: [topic], timeoutMs: 1000, validateOnly: false }, v(7));
  });

const addPartitions = fc.record({ name, count: fc.integer({ min: 1, max: 200 }) }).map(({ name, count }): Command => {
  const topics = [{ name, count, assignments: null }];
  return ({ controller }) =>
    controller.requests.createPartitions({ topics, timeoutMs: 1000, validateOnly: false }, v(3));
});

const deleteTopic = name.map((name): Command => {
  return ({ controller }) =>
    controller.requests.deleteTopics({ topics: [], topicNames: [name], timeoutMs: 1000 }, v(5));
});

const alterConfig = fc
  .record({
    resource: fc.oneof(
      name.map((name) => [2, name] as const),
      brokerId.map((id) => [4, String(id)] as const),
      fc.constantFrom([4, ""] as const, [32, "group"] as const),
    ),
    key: fc.constantFrom(
      "cleanup.policy",
      "segment.ms",
      "min.insync.replicas",
      "log.cleaner.threads",
      "log.retention.ms",
    ),
    operation: fc.integer({ min: 0, max: 3 }),
    value: fc.constantFrom("1", "2", "86400000", "compact", "delete,compact", "nonsense"),
  })
  .map(({ resource: [resourceType, resourceName], key, operation, value }): Command => {
    const configs = [{ name: key, configOperation: operation, value }];
    const resources = [{ resourceType, resourceName, configs }];
    return ({ controller }) => controller.requests.incrementalAlterConfigs({ resources, validateOnly: false }, v(1));
  });

/** Sends the request with the broker's current epoch, so that most requests are not stale. */
function brokerCommand(command: (bed: ControllerTestBed, id: number, epoch: number) => unknown) {
  return brokerId.map(
    (id): Command =>
      (bed) =>
        command(bed, id, bed.controller.image.cluster.broker(id)?.epoch ?? 0),
  );
}

const registerBroker = fc.tuple(brokerId, fc.boolean()).map(([id, again]): Command => {
  return ({ controller }) => {
    const request = buildBrokerRegistration(id);
    const { incarnationId } = buildBrokerRegistration(again ? id : id + 4);
    return controller.requests.registerBroker({ ...request, incarnationId }, v(4));
  };
});

const caughtUp = 1_000_000_000;
const brokerCommands = [
  brokerCommand(({ controller }, id, epoch) =>
    controller.requests.brokerHeartbeat(buildBrokerHeartbeat(id, epoch, caughtUp), v(2)),
  ),
  brokerCommand(({ controller }, id, epoch) =>
    controller.requests.brokerHeartbeat(buildBrokerHeartbeat(id, epoch, caughtUp, { shutDown: true }), v(2)),
  ),
  brokerCommand(({ controller }, id, epoch) =>
    controller.requests.brokerHeartbeat(buildBrokerHeartbeat(id, epoch, caughtUp, { fence: true }), v(2)),
  ),
  brokerCommand(({ controller }, id, epoch) =>
    controller.requests.brokerHeartbeat(
      buildBrokerHeartbeat(id, epoch, caughtUp, { cordoned: [testDirectoryIdOfBroker(id)] }),
      v(2),
    ),
  ),
  brokerCommand(({ controller }, id, epoch) =>
    controller.requests.brokerHeartbeat(buildBrokerHeartbeat(id, epoch, caughtUp, { cordoned: null }), v(2)),
  ),
  brokerCommand(({ controller }, id, epoch) =>
    controller.requests.allocateProducerIds({ brokerId: id, brokerEpoch: epoch }, v(0)),
  ),
];

const other = fc.constantFrom<Command>(
  ({ clock }) => clock.advance(5000),
  ({ raft }) => raft.commit(),
  ({ raft }) => {
    raft.changeLeader({ leaderId: 2, epoch: raft.leader.epoch + 1 });
    raft.truncateUncommitted();
    raft.lead(raft.leader.epoch + 1);
  },
);

const command = fc.oneof(
  { weight: 4, arbitrary: createTopic },
  addPartitions,
  deleteTopic,
  { weight: 2, arbitrary: alterConfig },
  registerBroker,
  ...brokerCommands,
  other,
);

/**
 * An image as its records. Brokers are also compared as objects, since a field that their records omit would be missing
 * on both sides.
 */
function contentOf(image: MetadataImage) {
  const brokers = [...image.cluster.brokers.values()];
  return { provenance: image.provenance, brokers, records: [...imageToRecords(image)] };
}

function snapshotOf(image: MetadataImage): MetadataRecord[] {
  return [...imageToRecords(image)];
}

test("the live metadata image equals a replay of the whole log, and a replay from a snapshot", async () => {
  await fc.assert(
    fc.property(fc.array(command, { maxLength: 60, size: "max" }), fc.nat(), async (commands, cut) => {
      const bed = createControllerTestBed({ idleIntervalMsMax: 3000 });
      const loader = new MetadataLoader(silentLogger);
      for (const batch of bed.raft.batches) loader.handleCommit(batch);
      bed.raft.register(loader);
      await bed.addBroker(1);
      await bed.addBroker(2);
      const responses = commands.map((each) => each(bed));
      bed.raft.commit();
      await Promise.all(responses);
      const live = contentOf(bed.controller.image);
      assert.deepStrictEqual(contentOf(loader.image), live);

      const { batches } = bed.raft;
      const fromEmpty = new MetadataLogReplayer();
      const at = cut % (batches.length + 1);
      let middle: MetadataImage = emptyMetadataImage;
      for (const [index, batch] of batches.entries()) {
        if (index === at) middle = fromEmpty.image;
        fromEmpty.replayBatch(batch);
      }
      assert.deepStrictEqual(contentOf(fromEmpty.image), live);

      const fromSnapshot = new MetadataLogReplayer();
      const { lastContainedOffset, lastContainedEpoch, lastContainedLogTimestampMs } = middle.provenance;
      const id = { offset: lastContainedOffset + 1, epoch: lastContainedEpoch };
      fromSnapshot.replaySnapshot({ id, lastContainedLogTimestampMs, batches: [snapshotOf(middle)] });
      assert.deepStrictEqual(contentOf(fromSnapshot.image), contentOf(middle));
      for (const batch of batches) if (batch.baseOffset >= id.offset) fromSnapshot.replayBatch(batch);
      assert.deepStrictEqual(contentOf(fromSnapshot.image), live);
    }),
    { numRuns: 100 },
  );
});

test("loading a metadata snapshot over any image gives exactly the snapshot's image", () => {
  const image = (...records: MetadataRecord[]) => {
    const replay = new MetadataLogReplayer();
    replay.replayBatch({ baseOffset: 0, lastOffset: 9, epoch: 1, appendTimestampMs: 1, sizeInBytes: 1, records });
    return replay;
  };
  const topic = (name: string, topicId: string): MetadataRecord => ({
    type: "TopicRecord",
    version: 0,
    message: { name, topicId, hasDefaultReplicas: true },
  });
  const quota = (user: string | null, key: string): MetadataRecord => ({
    type: "ClientQuotaRecord",
    version: 0,
    message: { entity: [{ entityType: "user", entityName: user }], key, value: 1, remove: false },
  });
  const config = (resource: string, key: string): MetadataRecord => ({
    type: "ConfigRecord",
    version: 0,
    message: { resourceType: 2, resourceName: resource, name: key, value: "1" },
  });
  const before = image(topic("a", "topicA"), topic("b", "topicB"), quota("u", "x"), quota(null, "y"), config("a", "k"));
  const after = image(topic("a", "topicA2"), topic("c", "topicC"), quota("u", "z"), config("a", "l"), config("c", "k"));
  before.replaySnapshot({
    id: { offset: 10, epoch: 1 },
    lastContainedLogTimestampMs: 1,
    batches: [snapshotOf(after.image)],
  });
  assert.deepStrictEqual(contentOf(before.image), contentOf(after.image));
});
