/** Elections without a clean candidate at the controller: reports, waits, failovers and requests. */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import { waitForAllReplicasKey } from "../configuration/keys/election-keys.ts";
import { minInSyncAutoKey } from "../configuration/keys/min-insync-keys.ts";
import { logReportsFeature } from "../features/log-reports.ts";
import { noLeader } from "../image/partition-image.ts";
import {
  buildBrokerHeartbeat,
  buildBrokerRegistration,
  committedPartition,
  createControllerTestBed,
  createTopic,
  setTestConfig,
  testControllerConfig,
} from "./controller-test-bed.ts";

const { sessionTimeoutMs } = testControllerConfig;

/** Three brokers with one partition, whose leader is broker 1. */
class Cluster {
  readonly bed = createControllerTestBed();
  readonly #epochs = new Map<number, number>();
  readonly #running = new Set<number>();
  #starts = 0;
  #topicId = "";

  static async create(): Promise<Cluster> {
    const cluster = new Cluster();
    for (const id of [1, 2, 3]) await cluster.start(id);
    cluster.#topicId = await createTopic(cluster.bed, "t", [[1, 2, 3]]);
    return cluster;
  }

  /** Broker 1 is the last known leader, and no replica is eligible once it has restarted. */
  static async afterPowerFailure(): Promise<Cluster> {
    const cluster = await Cluster.create();
    for (const id of [3, 2, 1]) await cluster.fence(id);
    return cluster;
  }

  get leader(): number {
    return committedPartition(this.bed, this.#topicId).leader;
  }

  get eligible(): readonly number[] {
    return committedPartition(this.bed, this.#topicId).elr;
  }

  /** After an unclean shutdown. */
  async register(id: number, { reports = true, directory = "" } = {}): Promise<void> {
    const request = buildBrokerRegistration(id, directory === "" ? undefined : [directory]);
    request.incarnationId = `${this.#starts++}A`.padStart(22, "i");
    if (reports) request.features.push(logReportsFeature);
    const response = await this.bed.committed(this.bed.controller.requests.registerBroker(request, { apiVersion: 4 }));
    assert.strictEqual(response.errorCode, errorCode.NONE);
    this.#epochs.set(id, Number(response.brokerEpoch));
  }

  async start(id: number, options?: Parameters<Cluster["register"]>[1]): Promise<void> {
    await this.register(id, options);
    await this.unfence(id);
  }

  unfence(id: number): Promise<void> {
    this.#running.add(id);
    return this.#heartbeat(id, false);
  }

  fence(id: number): Promise<void> {
    this.#running.delete(id);
    return this.#heartbeat(id, true);
  }

  epochOf(id: number): number {
    return this.#epochs.get(id) ?? -1;
  }

  /** Returns the error code. */
  async report(
    brokerId: number,
    endOffset: number,
    { brokerEpoch = this.epochOf(brokerId), ...changes } = {} as ReportChanges,
  ) {
    const { leaderEpoch: currentLeaderEpoch } = committedPartition(this.bed, this.#topicId);
    const log = {
      partitionIndex: 0,
      currentLeaderEpoch,
      isOffline: false,
      lastEpoch: 0,
      endOffset,
      supersededReplicas: [],
      ...changes,
    };
    const request = { brokerId, brokerEpoch, topics: [{ topicId: this.#topicId, partitions: [log] }] };
    const response = await this.bed.committed(
      this.bed.controller.requests.reportReplicaLogs(request, { apiVersion: 0 }),
    );
    await this.pass(10);
    return response.errorCode;
  }

  /** The running brokers send their heartbeats meanwhile. */
  async pass(ms: number): Promise<void> {
    for (let leftMs = ms; leftMs > 0; leftMs -= 2000) {
      this.bed.clock.advance(Math.min(leftMs, 2000));
      this.bed.raft.commit();
      for (const id of this.#running) await this.#heartbeat(id, false);
    }
  }

  async #heartbeat(id: number, fence: boolean): Promise<void> {
    const request = buildBrokerHeartbeat(id, this.epochOf(id), this.bed.raft.logEndOffset - 1, { fence });
    await this.bed.committed(this.bed.controller.requests.brokerHeartbeat(request, { apiVersion: 2 }));
  }
}

type ReportChanges = {
  brokerEpoch?: number;
  currentLeaderEpoch?: number;
  isOffline?: boolean;
  supersededReplicas?: number[];
};

/** Brokers 1 and 2 are back and have reported; 2 has more. */
async function withoutThird(prepare?: (cluster: Cluster) => Promise<void>): Promise<Cluster> {
  const cluster = await Cluster.afterPowerFailure();
  await prepare?.(cluster);
  for (const id of [1, 2]) await cluster.start(id);
  await cluster.report(1, 50);
  await cluster.report(2, 80);
  return cluster;
}

test("the most complete log is elected as soon as all replicas have reported", async () => {
  const cluster = await withoutThird();
  await cluster.start(3);
  assert.strictEqual(cluster.leader, noLeader);
  await cluster.report(3, 100);
  assert.strictEqual(cluster.leader, 3);
});

test("a missing replica is awaited until it returns", async () => {
  const cluster = await withoutThird();
  await cluster.pass(10 * sessionTimeoutMs);
  assert.strictEqual(cluster.leader, noLeader);
  await cluster.start(3);
  await cluster.report(3, 100);
  assert.strictEqual(cluster.leader, 3);
});

test("a missing replica is not awaited if the last leader supersedes it, but another replica's word does not count", async () => {
  const cluster = await withoutThird();
  await cluster.report(2, 80, { supersededReplicas: [3] });
  assert.strictEqual(cluster.leader, noLeader);
  await cluster.report(1, 50, { supersededReplicas: [3] });
  assert.strictEqual(cluster.leader, 2);
});

test("a cluster that does not wait for all replicas awaits a missing one for one broker session", async () => {
  const cluster = await withoutThird(({ bed }) => setTestConfig(bed, waitForAllReplicasKey, "false"));
  await cluster.pass(sessionTimeoutMs - 30);
  assert.strictEqual(cluster.leader, noLeader);
  await cluster.pass(20);
  assert.strictEqual(cluster.leader, 2);
});

test("a topic or the cluster can wait for all replicas, and the topic's setting overrides the default", async () => {
  for (const topic of ["t", undefined]) {
    const cluster = await withoutThird(({ bed }) => setTestConfig(bed, waitForAllReplicasKey, "true", topic));
    await cluster.pass(3 * sessionTimeoutMs);
    assert.strictEqual(cluster.leader, noLeader);
    await setTestConfig(cluster.bed, waitForAllReplicasKey, "false", "t");
    await cluster.pass(10);
    assert.strictEqual(cluster.leader, 2);
  }
  await assert.rejects(
    setTestConfig(createControllerTestBed(), waitForAllReplicasKey, "yes"),
    /expected true or false/,
  );
});

test("a report of an earlier registration or leader epoch does not count", async () => {
  const cluster = await withoutThird();
  const brokerEpoch = cluster.epochOf(2);
  await cluster.fence(2);
  for (const id of [2, 3]) await cluster.start(id);
  await cluster.report(3, 60);
  assert.strictEqual(await cluster.report(2, 80, { brokerEpoch }), errorCode.STALE_BROKER_EPOCH);
  assert.strictEqual(await cluster.report(2, 80, { currentLeaderEpoch: 0 }), errorCode.NONE);
  assert.strictEqual(await cluster.report(2, -5), errorCode.INVALID_REQUEST);
  assert.strictEqual(cluster.leader, noLeader);
  await cluster.report(2, 10);
  assert.strictEqual(cluster.leader, 3);
});

test("a new controller continues an election with new reports", async () => {
  const cluster = await withoutThird();
  cluster.bed.raft.lead(2, 2);
  await cluster.start(3);
  await cluster.report(3, 60);
  await cluster.report(1, 50);
  assert.strictEqual(cluster.leader, noLeader);
  await cluster.report(2, 80);
  assert.strictEqual(cluster.leader, 2);
});

test("a last leader with an empty disk is replaced once all replicas are back, but one with an offline log is awaited", async () => {
  for (const isOffline of [false, true]) {
    const cluster = await Cluster.afterPowerFailure();
    await cluster.start(1, { directory: "anotherdirectory00000A" });
    await cluster.start(2);
    await cluster.report(1, 0, { isOffline });
    await cluster.report(2, 80);
    await cluster.pass(2 * sessionTimeoutMs);
    assert.strictEqual(cluster.leader, noLeader);
    await cluster.start(3);
    await cluster.report(3, 100);
    assert.strictEqual(cluster.leader, isOffline ? noLeader : 3);
  }
});

test("a last known leader that reports no logs is elected at once, as in Apache Kafka", async () => {
  const cluster = await Cluster.afterPowerFailure();
  await cluster.start(2);
  await cluster.start(1, { reports: false });
  assert.strictEqual(cluster.leader, 1);
});

test("a failover to an in-sync replica needs no report, even if the topic waits for all replicas", async () => {
  const cluster = await Cluster.create();
  await setTestConfig(cluster.bed, waitForAllReplicasKey, "true", "t");
  await cluster.fence(1);
  assert.strictEqual(cluster.leader, 2);
});

test("unclean.leader.election.enable awaits the running and starting replicas, but no fenced one", async () => {
  const cluster = await Cluster.afterPowerFailure();
  await setTestConfig(cluster.bed, "unclean.leader.election.enable", "true", "t");
  await cluster.register(3);
  await cluster.start(2);
  await cluster.report(2, 80);
  await cluster.unfence(3);
  assert.strictEqual(cluster.leader, noLeader);
  await cluster.report(3, 100);
  assert.strictEqual(cluster.leader, 3);
});

test("a requested unclean election waits for the reports of the running replicas, and for no others", async () => {
  const cluster = await Cluster.afterPowerFailure();
  await setTestConfig(cluster.bed, waitForAllReplicasKey, "true");
  for (const id of [2, 3]) await cluster.start(id);
  await cluster.report(2, 80);
  const request = { electionType: 1, topicPartitions: [{ topic: "t", partitions: [0] }], timeoutMs: 30_000 };
  const response = cluster.bed.controller.requests.electLeaders(request, { apiVersion: 2 });
  await cluster.report(3, 100);
  assert.strictEqual(cluster.leader, noLeader);
  for (let step = 0; step < 2; step++) await cluster.pass(50);
  assert.strictEqual((await response).replicaElectionResults[0]?.partitionResult[0]?.errorCode, errorCode.NONE);
  assert.strictEqual(cluster.leader, 3);
});

test("the automatic minimum makes no replica eligible if a broker does not enforce it, as Apache Kafka's", async () => {
  const cluster = await Cluster.create();
  await setTestConfig(cluster.bed, minInSyncAutoKey, "true");
  for (const id of [3, 2]) await cluster.fence(id);
  assert.deepStrictEqual(cluster.eligible, []);
});
