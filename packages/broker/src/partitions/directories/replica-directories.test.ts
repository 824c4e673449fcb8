/**
 * The requests that report to the controller in which directories replicas are, and the log lines about its refusals.
 */
import assert from "node:assert";
import { test } from "node:test";
import { type Logger, silentLogger } from "@samsa/env";
import type { ControllerRequests } from "@samsa/metadata";
import { errorCode } from "@samsa/protocol";
import type { AssignReplicasToDirsRequest } from "@samsa/protocol/messages/assign-replicas-to-dirs-request";
import { ReplicaDirectoryReporter } from "./replica-directories.ts";

const topicId = "topicoftests00000000aA";
const replicasOf = (count: number) =>
  Array.from({ length: count }, (_, index) => ({ topicId, index, directoryId: "directoryofbroker0001A" }));

/** Returns the number of replicas in each request, and the fields of the warnings. */
async function assign(replicas: number, codeOf: (index: number) => number, wholeCode: number = errorCode.NONE) {
  const requests: number[] = [];
  const warnings: object[] = [];
  const logger: Logger = { ...silentLogger, warn: (_message, fields = {}) => void warnings.push(fields) };
  const assignReplicasToDirs = (request: AssignReplicasToDirsRequest) => {
    const directories = request.directories.map(({ id, topics }) => ({
      id,
      topics: topics.map(({ partitions, ...topic }) => {
        requests.push(partitions.length);
        const responses = partitions.map((each) => ({ ...each, errorCode: codeOf(each.partitionIndex) }));
        return { ...topic, partitions: responses };
      }),
    }));
    return Promise.resolve(
      wholeCode === errorCode.NONE
        ? { throttleTimeMs: 0, errorCode: wholeCode, directories }
        : { throttleTimeMs: 0, errorCode: wholeCode, directories: [] },
    );
  };
  const replicaDirectories = new ReplicaDirectoryReporter({ nodeId: 1, logger });
  replicaDirectories.register({
    controller: { assignReplicasToDirs } as unknown as ControllerRequests,
    brokerEpoch: 5,
  });
  await replicaDirectories.assign(replicasOf(replicas));
  return { requests, warnings };
}

test("partitions that AssignReplicasToDirs rejects are logged, with one line for each error", async () => {
  const { UNKNOWN_TOPIC_ID, NOT_LEADER_OR_FOLLOWER, NONE } = errorCode;
  const codes: readonly number[] = [NONE, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_ID, NOT_LEADER_OR_FOLLOWER];
  const { warnings } = await assign(10, (index) => codes[index] ?? NONE);
  assert.deepStrictEqual(warnings, [
    { error: "UNKNOWN_TOPIC_ID", partitions: 2, first: `${topicId}-1` },
    { error: "NOT_LEADER_OR_FOLLOWER", partitions: 1, first: `${topicId}-3` },
  ]);
});

test("a rejected AssignReplicasToDirs request is logged with its partitions, and an accepted request is not logged", async () => {
  const none = () => errorCode.NONE;
  assert.deepStrictEqual((await assign(3, none, errorCode.STALE_BROKER_EPOCH)).warnings, [
    { error: "STALE_BROKER_EPOCH", partitions: 3, first: `${topicId}-0` },
  ]);
  assert.deepStrictEqual(await assign(0, none), { requests: [], warnings: [] });
  assert.deepStrictEqual(await assign(3, none), { requests: [3], warnings: [] });
});

test("AssignReplicasToDirs for many replicas is split into requests within the controller's limit", async () => {
  const { requests, warnings } = await assign(10_001, () => errorCode.NONE);
  assert.deepStrictEqual(requests, [2250, 2250, 2250, 2250, 1001]);
  assert.deepStrictEqual(warnings, []);
});
