/**
 * Cordoned log directories (KIP-1066) at the controller: what brokers report, where replicas are placed, and which
 * changes are accepted.
 */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import {
  buildBrokerHeartbeat,
  type ControllerTestBed,
  createControllerTestBed,
  testDirectoryIdOfBroker,
} from "../controller/controller-test-bed.ts";
import { unassignedDirectoryId } from "../image/partition-image.ts";

const v = (apiVersion: number) => ({ apiVersion });
const noneLeft = "All brokers are currently fenced, or have all their log directories cordoned.";
const notSubset =
  "When updating cordoned.log.dirs via controllers,  the new value must be a subset of the current configuration value.";
const twoDirectories = ["firstdirectoryAAAAAAAA", "seconddirectoryAAAAAAA"];

function cordon(bed: ControllerTestBed, broker: { id: number; epoch: number }, cordoned: string[] | null) {
  return bed.committed(
    bed.controller.requests.brokerHeartbeat(
      buildBrokerHeartbeat(broker.id, broker.epoch, 1_000_000, { cordoned }),
      v(2),
    ),
  );
}

async function create(
  bed: ControllerTestBed,
  name: string,
  where: { replicationFactor?: number; brokerIds?: number[] },
) {
  const { replicationFactor = -1, brokerIds } = where;
  const assignments = brokerIds === undefined ? [] : [{ partitionIndex: 0, brokerIds }];
  const numPartitions = brokerIds === undefined ? 1 : -1;
  const topics = [{ name, numPartitions, replicationFactor, assignments, configs: [] }];
  const request = { topics, timeoutMs: 1000, validateOnly: false };
  const { topics: responses } = await bed.committed(bed.controller.requests.createTopics(request, v(7)));
  return [responses[0]?.errorCode, responses[0]?.errorMessage];
}

/** Replicas and directories of the partitions that the last request created. */
function assigned({ raft }: ControllerTestBed) {
  const { records } = raft.batches.at(-1) ?? { records: [] };
  return records.flatMap((record) =>
    record.type === "PartitionRecord" ? [[record.message.replicas, record.message.directories]] : [],
  );
}

test("a broker whose log directories are all cordoned gets replicas only by manual assignment", async () => {
  const bed = createControllerTestBed();
  const first = { id: 1, epoch: await bed.addBroker(1) };
  const second = { id: 2, epoch: await bed.addBroker(2) };
  await cordon(bed, first, [testDirectoryIdOfBroker(1)]);
  for (const name of ["a", "b", "c"]) {
    assert.deepStrictEqual(await create(bed, name, { replicationFactor: 1 }), [errorCode.NONE, null]);
    assert.deepStrictEqual(assigned(bed), [[[2], [testDirectoryIdOfBroker(2)]]]);
  }
  const tooFew =
    "The target replication factor of 2 cannot be reached because only 1 broker(s) are registered or some brokers have all their log directories cordoned.";
  assert.deepStrictEqual(await create(bed, "d", { replicationFactor: 2 }), [
    errorCode.INVALID_REPLICATION_FACTOR,
    `Unable to replicate the partition 2 time(s): ${tooFew}`,
  ]);
  await cordon(bed, second, [testDirectoryIdOfBroker(2)]);
  assert.deepStrictEqual(await create(bed, "d", { replicationFactor: 1 }), [
    errorCode.INVALID_REPLICATION_FACTOR,
    `Unable to replicate the partition 1 time(s): ${noneLeft}`,
  ]);
  const topics = [{ name: "a", count: 2, assignments: null }];
  const more = await bed.committed(
    bed.controller.requests.createPartitions({ topics, timeoutMs: 1000, validateOnly: false }, v(3)),
  );
  const [{ errorCode: error, errorMessage } = { errorCode: 0, errorMessage: null }] = more.results;
  assert.deepStrictEqual([error, errorMessage], [errorCode.INVALID_REPLICATION_FACTOR, noneLeft]);
  assert.deepStrictEqual(await create(bed, "d", { brokerIds: [1] }), [errorCode.NONE, null]);
  assert.deepStrictEqual(assigned(bed), [[[1], [testDirectoryIdOfBroker(1)]]]);
  await cordon(bed, first, []);
  assert.deepStrictEqual(await create(bed, "e", { replicationFactor: 1 }), [errorCode.NONE, null]);
  assert.deepStrictEqual(assigned(bed), [[[1], [testDirectoryIdOfBroker(1)]]]);
});

test("a broker with an uncordoned log directory gets replicas and chooses their directory", async () => {
  const bed = createControllerTestBed();
  const broker = { id: 1, epoch: await bed.addBroker(1, { directories: twoDirectories }) };
  await cordon(bed, broker, twoDirectories.slice(0, 1));
  assert.deepStrictEqual(await create(bed, "a", { replicationFactor: 1 }), [errorCode.NONE, null]);
  assert.deepStrictEqual(assigned(bed), [[[1], [unassignedDirectoryId]]]);
});

test("the controller records cordoned log directories only when their set changes, regardless of their order", async () => {
  const bed = createControllerTestBed();
  const broker = { id: 1, epoch: await bed.addBroker(1, { directories: twoDirectories }) };
  const recorded = async (cordoned: string[] | null) => {
    const before = bed.raft.records().length;
    await cordon(bed, broker, cordoned);
    return bed.raft
      .records()
      .slice(before)
      .map((record) => {
        assert(record.type === "BrokerRegistrationChangeRecord");
        return [record.version, record.message.cordonedLogDirs];
      });
  };
  assert.deepStrictEqual(await recorded(twoDirectories), [[3, twoDirectories]]);
  assert.deepStrictEqual(await recorded([...twoDirectories].reverse()), []);
  assert.deepStrictEqual(await recorded(null), []);
  assert.deepStrictEqual(await recorded(twoDirectories.slice(1)), [[3, twoDirectories.slice(1)]]);
  assert.deepStrictEqual(await recorded([]), [[3, []]]);
});

const set = 0;
const remove = 1;

async function alter(bed: ControllerTestBed, value: string | null, isForwarded: boolean) {
  const configs = [{ name: "cordoned.log.dirs", configOperation: value === null ? remove : set, value }];
  const resources = [{ resourceType: 4, resourceName: "1", configs }];
  const request = { resources, validateOnly: false };
  const response = await bed.committed(
    bed.controller.requests.incrementalAlterConfigs(request, {
      apiVersion: 1,
      ...(isForwarded ? { isForwarded } : {}),
    }),
  );
  return [response.responses[0]?.errorCode, response.responses[0]?.errorMessage];
}

test("a request to the controller listener can only remove directories from cordoned.log.dirs", async () => {
  const bed = createControllerTestBed();
  await bed.addBroker(1);
  const refused = [errorCode.INVALID_CONFIG, notSubset];
  const taken = [errorCode.NONE, null];
  assert.deepStrictEqual(await alter(bed, "*", false), refused);
  assert.deepStrictEqual(await alter(bed, "/a,/b", true), taken);
  assert.deepStrictEqual(await alter(bed, "/a , /c", false), refused);
  assert.deepStrictEqual(await alter(bed, " /b , /a", false), taken);
  assert.deepStrictEqual(await alter(bed, "/b", false), taken);
  assert.deepStrictEqual(await alter(bed, "/a", false), refused);
  assert.deepStrictEqual(await alter(bed, "", false), taken);
  assert.deepStrictEqual(await alter(bed, null, false), taken);
});
