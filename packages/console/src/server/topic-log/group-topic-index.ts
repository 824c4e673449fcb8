/**
 * Determines which groups read which topics. Kafka can only return the topics of a group, and a cluster may have 15,000
 * groups. So the survey checks some groups in each step, and all feeds of the console share it. It is idle while no
 * page is open.
 */
import { type Admin, KafkaError } from "@samsa/client";
import { type Cluster, Deadline } from "@samsa/client/internals";
import { listGroupsRequest } from "@samsa/protocol/messages/list-groups-request";
import { listGroupsResponse } from "@samsa/protocol/messages/list-groups-response";
import type { ConsoleContext } from "../context.ts";
import { errorMessageOf } from "../failure.ts";
import {
  fetchCommittedOffsets,
  fetchShareGroupOffsets,
  type GroupOffsets,
  type OffsetSelection,
} from "./committed-offsets.ts";

const listApi = { request: listGroupsRequest, response: listGroupsResponse };
/** The interval at which groups are listed, so new ones are found within this time. */
const listIntervalMs = 5000;
/** Groups are checked again after this time, since they may commit offsets for other topics. */
const lookAgainMs = 60_000;
/** Groups that one step requests from each broker. */
const groupsOfStepMax = 500;
const stepIntervalMs = 900;
const stepMsMax = 5000;

export interface IndexedGroup {
  readonly groupId: string;
  /** The coordinator of the group. */
  readonly broker: number;
  /** Kafka's name of the state, such as `Stable`; "" if the broker is too old to return it. */
  readonly state: string;
  readonly isShared: boolean;
  /** The topics with committed offsets. Undefined until the group was checked. */
  readonly topics: ReadonlySet<string> | undefined;
  readonly requestedMs: number;
}

export class GroupTopicIndex {
  readonly #cluster: Cluster;
  readonly #admin: Admin;
  #missing: string | undefined;
  #groups = new Map<string, IndexedGroup>();
  #listedMs = Number.NEGATIVE_INFINITY;
  #steppedMs = Number.NEGATIVE_INFINITY;
  #step: Promise<void> | undefined;

  constructor(cluster: Cluster, admin: Admin) {
    this.#cluster = cluster;
    this.#admin = admin;
  }

  /** Why some groups of the cluster may not be in the survey. */
  get missing(): string | undefined {
    return this.#missing;
  }

  /** Whether each group was checked at least once. */
  get isWhole(): boolean {
    return this.#listedMs !== Number.NEGATIVE_INFINITY && this.known === this.total;
  }

  get total(): number {
    return this.#groups.size;
  }

  /** The number of groups that were checked. */
  get known(): number {
    return [...this.#groups.values()].filter(({ topics }) => topics !== undefined).length;
  }

  readersOf(topic: string): IndexedGroup[] {
    return [...this.#groups.values()].filter(({ topics }) => topics?.has(topic));
  }

  /** Checks some more groups. Concurrent callers share one step. */
  step(): Promise<void> {
    if (this.#nowMs - this.#steppedMs < stepIntervalMs) return this.#step ?? Promise.resolve();
    this.#steppedMs = this.#nowMs;
    this.#step ??= this.#goOn().finally(() => {
      this.#step = undefined;
    });
    return this.#step;
  }

  get #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs();
  }

  async #goOn(): Promise<void> {
    const deadline = new Deadline(this.#cluster.world.clock, stepMsMax);
    if (this.#nowMs - this.#listedMs >= listIntervalMs) {
      [this.#missing] = await Promise.all([this.#findMissing(), this.#list(deadline)]);
      this.#listedMs = this.#nowMs;
    }
    const byBroker = Map.groupBy(this.#groups.values(), ({ broker }) => broker);
    await Promise.all(Array.from(byBroker, ([broker, groups]) => this.#fetch(broker, groups, deadline)));
  }

  /** The admin's list lacks the coordinators, but it knows when a coordinator is down, even one that is fenced. */
  async #findMissing(): Promise<string | undefined> {
    const errors: KafkaError[] = [];
    const onMissing = (error: KafkaError): void => void errors.push(error);
    await this.#admin.groups
      .list({ timeoutMs: stepMsMax, onMissing })
      .catch((error: unknown) => (KafkaError.is(error) ? onMissing(error) : Promise.reject(error)));
    return errors[0] && errorMessageOf(errors[0]);
  }

  /** The groups of a broker that does not respond stay in the survey. */
  async #list(deadline: Deadline): Promise<void> {
    await this.#cluster.refreshIfOld(deadline);
    const before = this.#groups;
    const brokers = [...this.#cluster.metadata.brokers.keys()];
    const lists = await Promise.all(
      brokers.map(async (broker): Promise<IndexedGroup[]> => {
        try {
          const { groups } = await this.#cluster.send({ broker }, listApi, () => ({}), { deadline });
          return groups.map(({ groupId, groupState: state, groupType }) => {
            const { topics, requestedMs = Number.NEGATIVE_INFINITY } = before.get(groupId) ?? {};
            return { groupId, broker, state, isShared: groupType.toLowerCase() === "share", topics, requestedMs };
          });
        } catch (error) {
          if (!KafkaError.is(error)) throw error;
          return [...before.values()].filter((group) => group.broker === broker);
        }
      }),
    );
    this.#groups = new Map(lists.flat().map((group) => [group.groupId, group]));
  }

  async #fetch(broker: number, groups: readonly IndexedGroup[], deadline: Deadline): Promise<void> {
    const dueMs = this.#nowMs - lookAgainMs;
    // Groups with members come first, since they are the most relevant.
    const isIdle = ({ state }: IndexedGroup): number => (state === "Empty" || state === "Dead" ? 1 : 0);
    const due = groups
      .filter(({ requestedMs }) => requestedMs <= dueMs)
      .toSorted((a, b) => isIdle(a) - isIdle(b))
      .slice(0, groupsOfStepMax);
    if (due.length === 0) return;
    try {
      const found = await fetchOffsetsOfGroups(this.#cluster, broker, due, deadline);
      for (const [groupId, offsets] of found) {
        const group = this.#groups.get(groupId);
        const topics = new Set(offsets.keys());
        if (group !== undefined) this.#groups.set(groupId, { ...group, topics, requestedMs: this.#nowMs });
      }
    } catch (error) {
      // The next step tries again.
      if (!KafkaError.is(error)) throw error;
    }
  }
}

/** The offsets of groups of all types, without those that the broker no longer coordinates. */
export async function fetchOffsetsOfGroups(
  cluster: Cluster,
  broker: number,
  groups: readonly IndexedGroup[],
  deadline: Deadline,
  requested?: OffsetSelection,
): Promise<ReadonlyMap<string, GroupOffsets>> {
  const idsOf = (isRequested: boolean) =>
    groups.filter(({ isShared }) => isShared === isRequested).map(({ groupId }) => groupId);
  const [others, shared] = [idsOf(false), idsOf(true)];
  const found = await Promise.all([
    others.length === 0 ? noOffsets : fetchCommittedOffsets(cluster, broker, others, deadline, requested),
    shared.length === 0 ? noOffsets : fetchShareGroupOffsets(cluster, broker, shared, deadline),
  ]);
  return new Map(found.flatMap((offsets) => [...offsets]));
}

const noOffsets: ReadonlyMap<string, GroupOffsets> = new Map();

const surveys = new WeakMap<Cluster, GroupTopicIndex>();

/** The survey of a cluster, which all its users share. */
export function getGroupTopicIndex({ kafka: { cluster }, admin }: ConsoleContext): GroupTopicIndex {
  const survey = surveys.getOrInsertComputed(cluster, () => new GroupTopicIndex(cluster, admin));
  return survey;
}
