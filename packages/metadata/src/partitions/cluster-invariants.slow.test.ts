/**
 * Whatever happens to brokers, partitions and controllers: leaders are alive and in sync, no ISR contains a fenced
 * broker, and a clean election loses no acknowledged record.
 */
import assert from "node:assert";
import test from "node:test";
import { errorCode } from "@samsa/protocol";
import * as fc from "fast-check";
import {
  alterIsr,
  buildBrokerRegistration,
  type ControllerTestBed,
  committedImage,
  createControllerTestBed,
  createTopic,
  sendHeartbeat,
  setTestConfig,
} from "../controller/controller-test-bed.ts";
import type { MetadataImage } from "../image/metadata-image.ts";
import { leaderRecoveryState, noLeader, type PartitionImage } from "../image/partition-image.ts";

const brokerIds = [1, 2, 3, 4];

/**
 * The real state of the brokers, which the controller learns with a delay, and for each partition the replicas that
 * have every acknowledged record.
 */
class Cluster {
  readonly bed: ControllerTestBed = createControllerTestBed();
  readonly #minInSyncReplicas: number;
  readonly #alive = new Set<number>();
  /** Broker → the previous epoch that it reports at its next start after a clean shutdown. */
  readonly #stoppedEpochs = new Map<number, number>();
  readonly #epochs = new Map<number, number>();
  readonly #complete = new Map<string, Set<number>>();
  #incarnations = 0;
  #epoch = 1;

  constructor(minInSyncReplicas: number) {
    this.#minInSyncReplicas = minInSyncReplicas;
    this.bed.registered = (id) => this.#epochs.get(id) ?? -1;
  }

  async begin(): Promise<void> {
    for (const id of brokerIds) await this.start(id);
    await setTestConfig(this.bed, "min.insync.replicas", String(this.#minInSyncReplicas));
    await createTopic(this.bed, "a", [[1, 2, 3]]);
    await createTopic(this.bed, "b", [[4, 3]]);
    this.check();
  }

  async start(id: number): Promise<void> {
    if (this.#alive.has(id)) return;
    const incarnationId = `incarnation${++this.#incarnations}`.padEnd(22, "A");
    const request = {
      ...buildBrokerRegistration(id),
      incarnationId,
      previousBrokerEpoch: this.#stoppedEpochs.get(id) ?? -1,
    };
    const { bed } = this;
    const response = await bed.committed(bed.controller.requests.registerBroker(request, { apiVersion: 4 }));
    // The session of its last incarnation may not have expired yet.
    if (response.errorCode !== 0) return;
    this.#epochs.set(id, Number(response.brokerEpoch));
    this.#stoppedEpochs.delete(id);
    this.#alive.add(id);
    await sendHeartbeat(bed, id);
  }

  /** Changes that were not flushed are lost. */
  kill(id: number): void {
    if (!this.#alive.delete(id)) return;
    for (const replicas of this.#complete.values()) replicas.delete(id);
  }

  /**
   * A controlled shutdown moves the leaderships first, and waits until all other brokers have replayed that; silent
   * ones delay it until they are fenced.
   */
  async stop(id: number): Promise<void> {
    for (let beats = 0; beats < 10 && this.#alive.has(id); beats++) {
      this.bed.clock.advance(2000);
      const { shouldShutDown } = await sendHeartbeat(this.bed, id, { shutDown: true });
      this.check();
      if (shouldShutDown) {
        this.#alive.delete(id);
        this.#stoppedEpochs.set(id, this.#epochs.get(id) ?? -1);
      }
      for (const other of this.#alive) if (other !== id) await sendHeartbeat(this.bed, other);
    }
    assert(!this.#alive.has(id), "a broker that wants to stop may stop");
  }

  /** Long enough for the sessions of silent brokers to expire. */
  async pass(): Promise<void> {
    for (let step = 0; step < 3; step++) {
      this.bed.clock.advance(4000);
      for (const id of this.#alive) await sendHeartbeat(this.bed, id);
      this.check();
    }
  }

  /** The leader reports these replicas as in sync, and the others as behind. */
  async alter(topicName: string, requested: readonly number[]): Promise<void> {
    const topic = committedImage(this.bed).topics.topic(topicName);
    const partition = topic?.partitions.get(0);
    if (topic === undefined || partition === undefined || !this.#alive.has(partition.leader)) return;
    const others = requested.filter(
      (id) => partition.replicas.includes(id) && this.#alive.has(id) && id !== partition.leader,
    );
    const response = await alterIsr(this.bed, topic.id, [partition.leader, ...others]);
    const complete = this.#complete.get(topicName);
    const isChanged = [errorCode.NONE, errorCode.NEW_LEADER_ELECTED].some((code) => code === response.errorCode);
    if (isChanged && complete?.has(partition.leader)) for (const id of others) complete.add(id);
  }

  async reassign(name: string, replicas: readonly number[] | null): Promise<void> {
    const partitions = [{ partitionIndex: 0, replicas: replicas === null ? null : [...replicas] }];
    const request = { timeoutMs: 1, allowReplicationFactorChange: true, topics: [{ name, partitions }] };
    await this.bed.committed(this.bed.controller.requests.alterPartitionReassignments(request, { apiVersion: 1 }));
  }

  async electPreferred(): Promise<void> {
    const request = { electionType: 0, topicPartitions: null, timeoutMs: 1 };
    await this.bed.committed(this.bed.controller.requests.electLeaders(request, { apiVersion: 2 }));
  }

  async forget(id: number): Promise<void> {
    if (this.#alive.has(id)) return;
    await this.bed.committed(this.bed.controller.requests.unregisterBroker({ brokerId: id }, { apiVersion: 0 }));
    this.#stoppedEpochs.delete(id);
  }

  changeController(): void {
    this.#epoch++;
    this.bed.raft.lead(this.#epoch, 1 + (this.#epoch % 2));
  }

  check(): void {
    const image = committedImage(this.bed);
    for (const { name, partitions } of image.topics.byName.values()) {
      const partition = partitions.get(0) ?? assert.fail("each topic has a partition");
      checkPartition(image, partition);
      this.#write(name, partition);
    }
  }

  /**
   * A producer writes if the partition accepts it. Afterwards only the in-sync replicas are certain to have every
   * record.
   */
  #write(topicName: string, { leader, isr, replicas, leaderRecoveryState: recovery }: PartitionImage): void {
    if (!this.#alive.has(leader)) return;
    const complete = this.#complete.get(topicName);
    const isUnclean = recovery === leaderRecoveryState.recovering;
    assert(complete === undefined || complete.has(leader) || isUnclean, `${leader} leads without all of ${topicName}`);
    const isWritable = isr.length >= Math.min(this.#minInSyncReplicas, replicas.length);
    if (isUnclean || (isWritable && isr.every((id) => this.#alive.has(id))))
      this.#complete.set(topicName, new Set(isr));
  }
}

function checkPartition({ cluster }: MetadataImage, partition: PartitionImage): void {
  const { leader, isr, elr, replicas, directories, addingReplicas, removingReplicas } = partition;
  const isActive = (id: number) => cluster.broker(id)?.fenced === false;
  const shown = JSON.stringify(partition);
  assert(
    leader === noLeader || (isActive(leader) && isr.includes(leader)),
    `the leader is alive and in sync: ${shown}`,
  );
  assert(isr.every(isActive), `who is in sync is alive: ${shown}`);
  assert(!isr.some((id) => elr.includes(id)), `nobody is in sync and eligible: ${shown}`);
  const subsets = [...isr, ...elr, ...addingReplicas, ...removingReplicas];
  assert(
    subsets.every((id) => replicas.includes(id)),
    `all of them are replicas: ${shown}`,
  );
  assert.strictEqual(new Set(replicas).size, replicas.length);
  assert.strictEqual(directories.length, replicas.length);
}

const id = fc.constantFrom(...brokerIds);
const topic = fc.constantFrom("a", "b");
const some = fc.shuffledSubarray(brokerIds, { minLength: 1 });
type Step = (cluster: Cluster) => Promise<void> | void;
const step: fc.Arbitrary<readonly [string, Step]> = fc.oneof(
  id.map((which) => [`start ${which}`, (cluster: Cluster) => cluster.start(which)] as const),
  id.map((which) => [`kill ${which}`, (cluster: Cluster) => cluster.kill(which)] as const),
  id.map((which) => [`stop ${which}`, (cluster: Cluster) => cluster.stop(which)] as const),
  id.map((which) => [`forget ${which}`, (cluster: Cluster) => cluster.forget(which)] as const),
  fc.constant(["pass", (cluster: Cluster) => cluster.pass()] as const),
  fc.constant(["elect", (cluster: Cluster) => cluster.electPreferred()] as const),
  fc.constant(["change controller", (cluster: Cluster) => cluster.changeController()] as const),
  fc
    .tuple(topic, some)
    .map(([name, ids]) => [`alter ${name} ${ids}`, (cluster: Cluster) => cluster.alter(name, ids)] as const),
  fc
    .tuple(topic, fc.option(some))
    .map(([name, ids]) => [`reassign ${name} ${ids}`, (cluster: Cluster) => cluster.reassign(name, ids)] as const),
);

test("partition leaders are live and have all committed records while brokers fail and return", async () => {
  const steps = fc.array(step, { minLength: 5, maxLength: 40, size: "max" });
  await fc.assert(
    fc.property(fc.integer({ min: 1, max: 3 }), steps, async (minInSyncReplicas, taken) => {
      const cluster = new Cluster(minInSyncReplicas);
      await cluster.begin();
      for (const [, take] of taken) {
        await take(cluster);
        cluster.check();
      }
    }),
    { numRuns: 150 },
  );
});
