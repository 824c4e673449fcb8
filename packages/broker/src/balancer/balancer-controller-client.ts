/**
 * The balancer's requests to the active controller, which may be Apache Kafka's. Each rejects if it is refused.
 *
 * Invariants: a batch and its throttles are stored before its moves start, and removed together after they have ended;
 * throttles that an operator has set are never changed.
 */
import type { ControllerRequests } from "@samsa/metadata";
import {
  type BalancerMoveBatch,
  balancerBatchKey,
  type PartitionMove,
  type ThrottleSetting,
} from "@samsa/metadata/balancing";
import type { MetadataImage } from "@samsa/metadata/image";
import { configResourceType, errorByCode, errorCode } from "@samsa/protocol";

const operation = { set: 0, delete: 1, append: 2, subtract: 3 } as const;
const roles = ["leader", "follower"] as const;
const timeoutMs = 30_000;
const preferredElection = 0;

type ConfigChange = Omit<ThrottleSetting, "value"> & { readonly value: string | null; readonly operation: number };

export interface OngoingReassignment {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

export class BalancerControllerClient {
  readonly #controller: ControllerRequests;
  readonly #image: () => MetadataImage;

  constructor(controller: ControllerRequests, image: () => MetadataImage) {
    this.#controller = controller;
    this.#image = image;
  }

  /** By `topic-partition`. They come from the controller, because this node's image may lag. */
  async reassignments(): Promise<Map<string, OngoingReassignment>> {
    const response = await this.#controller.listPartitionReassignments({ timeoutMs, topics: null }, { apiVersion: 0 });
    check("ListPartitionReassignments", [response]);
    return new Map(
      response.topics.flatMap(({ name, partitions }) =>
        partitions.map((each) => [`${name}-${each.partitionIndex}`, each]),
      ),
    );
  }

  async start(moves: readonly PartitionMove[], bytesPerSecond: number): Promise<void> {
    const throttles = this.#throttlesFor(moves, bytesPerSecond);
    const value = JSON.stringify({ moves, throttles } satisfies BalancerMoveBatch);
    await this.#alterConfigs([
      { type: "broker", name: "", key: balancerBatchKey, value, operation: operation.set },
      ...throttles.map((each) => ({ ...each, operation: each.type === "topic" ? operation.append : operation.set })),
    ]);
    // An operator may have changed a partition since it was measured.
    const current = moves.filter((move) => this.#replicasOf(move) === move.before.join());
    await this.#reassign(current, ({ after }) => [...after]);
  }

  cancel(moves: readonly PartitionMove[]): Promise<void> {
    return this.#reassign(moves, () => null);
  }

  /** Elects the new preferred leaders, and removes the batch. */
  async finish({ moves, throttles }: BalancerMoveBatch): Promise<void> {
    const done = moves.filter(
      (move) => move.after[0] !== move.before[0] && this.#replicasOf(move) === move.after.join(),
    );
    const topicPartitions = Array.from(
      Map.groupBy(done, ({ topic }) => topic),
      ([topic, ofTopic]) => ({ topic, partitions: ofTopic.map(({ partition }) => partition) }),
    );
    // If an election fails, the controller's periodic one repeats it.
    if (done.length > 0)
      await this.#controller.electLeaders(
        { electionType: preferredElection, topicPartitions, timeoutMs },
        { apiVersion: 2 },
      );
    await this.#alterConfigs([
      { type: "broker", name: "", key: balancerBatchKey, value: null, operation: operation.delete },
      ...throttles.flatMap((throttle) => this.#removalOf(throttle)),
    ]);
  }

  #throttlesFor(moves: readonly PartitionMove[], bytesPerSecond: number): ThrottleSetting[] {
    const copies = moves.filter(({ before, after }) => after.some((id) => !before.includes(id)));
    const isRegistered = (id: number) => this.#image().cluster.broker(id) !== undefined;
    const brokers = [...new Set(copies.flatMap(({ before, after }) => [...before, ...after]))].filter(isRegistered);
    return roles.flatMap((role): ThrottleSetting[] => {
      const [rateKey, listKey] = [`${role}.replication.throttled.rate`, `${role}.replication.throttled.replicas`];
      const rates = brokers
        .map((id) => ({ type: "broker" as const, name: `${id}`, key: rateKey, value: `${bytesPerSecond}` }))
        .filter((rate) => this.#entriesOf(rate).length + this.#entriesOf({ ...rate, name: "" }).length === 0);
      const lists = Array.from(
        Map.groupBy(copies, ({ topic }) => topic),
        ([name, ofTopic]) => {
          const existing = this.#entriesOf({ type: "topic", name, key: listKey });
          const entries = ofTopic.flatMap(({ partition, before, after }) =>
            (role === "leader" ? before : after.filter((id) => !before.includes(id))).map((id) => `${partition}:${id}`),
          );
          const added = existing.includes("*") ? [] : entries.filter((entry) => !existing.includes(entry));
          return { type: "topic" as const, name, key: listKey, value: added.join() };
        },
      );
      return [...rates, ...lists.filter(({ value }) => value !== "")];
    });
  }

  #removalOf(throttle: ThrottleSetting): ConfigChange[] {
    const own = throttle.value.split(",");
    const existing = this.#entriesOf(throttle);
    const isGone = throttle.type === "broker" && this.#image().cluster.broker(Number(throttle.name)) === undefined;
    if (isGone || !existing.some((entry) => own.includes(entry))) return [];
    return existing.every((entry) => own.includes(entry))
      ? [{ ...throttle, value: null, operation: operation.delete }]
      : [{ ...throttle, operation: operation.subtract }];
  }

  #entriesOf({ type, name, key }: Omit<ThrottleSetting, "value">): string[] {
    const text = this.#image().configurations.properties(configResourceType[type], name).get(key) ?? "";
    return text
      .split(",")
      .map((entry) => entry.trim())
      .filter((entry) => entry !== "");
  }

  #replicasOf({ topic, partition }: PartitionMove): string | undefined {
    return this.#image().topics.topic(topic)?.partitions.get(partition)?.replicas.join();
  }

  async #alterConfigs(changes: readonly ConfigChange[]): Promise<void> {
    const byResource = Map.groupBy(changes, ({ type, name }) => `${type} ${name}`);
    const resources = Array.from(byResource.values(), (ofResource) => ({
      resourceType: configResourceType[ofResource[0]?.type ?? "broker"],
      resourceName: ofResource[0]?.name ?? "",
      configs: ofResource.map((each) => ({ name: each.key, configOperation: each.operation, value: each.value })),
    }));
    const response = await this.#controller.incrementalAlterConfigs(
      { resources, validateOnly: false },
      { apiVersion: 1 },
    );
    check("IncrementalAlterConfigs", response.responses);
  }

  async #reassign(moves: readonly PartitionMove[], replicasOf: (move: PartitionMove) => number[] | null) {
    const topics = Array.from(
      Map.groupBy(moves, ({ topic }) => topic),
      ([name, ofTopic]) => ({
        name,
        partitions: ofTopic.map((move) => ({ partitionIndex: move.partition, replicas: replicasOf(move) })),
      }),
    );
    const allowReplicationFactorChange = moves.some(({ before, after }) => after.length > before.length);
    const request = { timeoutMs, allowReplicationFactorChange, topics };
    const response = await this.#controller.alterPartitionReassignments(request, { apiVersion: 1 });
    check("AlterPartitionReassignments", [response, ...response.responses.flatMap(({ partitions }) => partitions)]);
  }
}

function check(api: string, results: readonly { errorCode: number; errorMessage: string | null }[]): void {
  const failed = results.find((result) => result.errorCode !== errorCode.NONE);
  if (failed !== undefined)
    throw new Error(`${api} failed: ${failed.errorMessage || errorByCode(failed.errorCode).name}`);
}
