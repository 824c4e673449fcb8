/**
 * The kinds of change that a broker acknowledges. Each change has its own name for its topic, group and user, and that
 * topic has the records `0` to `4`.
 */
import assert from "node:assert/strict";
import { type Admin, type Kafka, text } from "@samsa/client";

export interface ChangeContext {
  readonly kafka: Kafka;
  readonly admin: Admin;
  readonly name: string;
  /** The brokers that have the topic, with its first leader first. */
  readonly replicas: readonly number[];
  readonly sleep: (ms: number) => Promise<void>;
}

interface AcknowledgedChange {
  /** Run in order. The nodes are stopped as soon as the last step is acknowledged. */
  readonly steps: readonly Step[];
  readonly read: Step;
  readonly expected: unknown;
  /** The change is a record in a partition, which is only synced if no other machine has it. */
  readonly reliesOnReplicas?: true;
}

type Step = (context: ChangeContext) => Promise<unknown>;
type Succeeded<Item> = Exclude<Item, { readonly error: Error }>;

export const directories = ["/data", "/other"] as const;

export async function only<Item extends { readonly error?: unknown }>(
  outcomes: Promise<readonly Item[]>,
): Promise<Succeeded<Item>> {
  const [outcome, ...others] = await outcomes;
  assert(outcome !== undefined && others.length === 0);
  assert.ifError(outcome.error);
  return outcome as Succeeded<Item>;
}

const partitionOf = (topic: string) => [{ topic, partition: 0 }];
const offsetOf = (topic: string, offset: number) => [{ topic, partition: 0, offset }];

const values: Step = async ({ kafka, name }) => {
  const options = { topics: name, from: "earliest", until: "end", isolation: "read_committed", value: text } as const;
  let found = "";
  for await (const { value } of kafka.consumer(options)) found += value;
  return found;
};

const deleteBelow =
  (offset: number): Step =>
  ({ admin, name }) =>
    only(admin.records.delete(offsetOf(name, offset)));
const startOffset: Step = async ({ admin, name }) =>
  (await only(admin.records.offsets(partitionOf(name), "earliest"))).offset;

const createTopic: Step = ({ admin, name, replicas }) => only(admin.topics.create([{ name, assignments: [replicas] }]));
const deleteTopic: Step = ({ admin, name }) => only(admin.topics.delete([name]));
const partitionCount: Step = async ({ admin, name }) =>
  (await admin.topics.list()).find((topic) => topic.name === name)?.partitions.length;

const moveTo =
  (path: string): Step =>
  ({ admin, name, replicas: [broker = -1] }) =>
    only(admin.logDirs.move([{ topic: name, partition: 0, broker, path }]));

/** Waits for the end of a move. */
const directory: Step = async ({ admin, name, replicas, sleep }) => {
  for (; ; await sleep(1)) {
    const found = (await only(admin.logDirs.describe(replicas.slice(0, 1)))).directories;
    const holders = found.filter((each) => each.replicas?.some(({ topic }) => topic === name));
    if (holders.length === 1) return holders[0]?.path;
  }
};
const beginInFirstDirectory = [moveTo(directories[0]), directory];

const transaction =
  (end: "commit" | "abort"): Step =>
  async ({ kafka, name }) => {
    const ended = kafka.producer({ transactionalId: name }).transaction(async (open) => {
      await open.send(name, { value: "5" });
      if (end === "abort") throw new Error("aborted");
    });
    await (end === "abort" ? assert.rejects(ended, /aborted/) : ended);
  };

/** Waits for the markers. */
const transactionOutcome: Step = async (context) => {
  for (const { admin, name, sleep } = context; ; await sleep(10)) {
    const { state } = await only(admin.transactions.describe([name]));
    if (!state.startsWith("Prepare")) return [state, await values(context)];
  }
};

const fence: Step = ({ admin, name }) => admin.transactions.fence(name);
const producerEpoch: Step = async ({ admin, name }) => (await only(admin.transactions.describe([name]))).producerEpoch;

const commitOffset: Step = ({ admin, name }) => only(admin.groups.alterOffsets(name, offsetOf(name, 2)));
const offsets: Step = async ({ admin, name }) => (await admin.groups.offsets(name)).map(({ offset }) => offset);
const hasGroup: Step = async ({ admin, name }) => (await admin.groups.list()).some(({ groupId }) => groupId === name);

const setShareOffset: Step = ({ admin, name }) => only(admin.shareGroups.alterOffsets(name, offsetOf(name, 2)));
const shareLags: Step = async ({ admin, name }) =>
  (await admin.shareGroups.offsets(name)).map((found) => found.error ?? found.lag);
/** Accepts all but the last record. */
const acceptRecords: Step = async ({ kafka, name }) => {
  await using consumer = kafka.shareConsumer({ group: name, topics: name, value: text });
  for await (const { value } of consumer) if (value === "4") break;
};

const createAcl: Step = ({ admin, name }) =>
  only(admin.acls.create([{ resourceType: "TOPIC", resourceName: name, principal: "User:*", operation: "ALL" }]));
const aclCount: Step = async ({ admin, name }) => (await admin.acls.list({ resourceName: name })).length;

const mechanism = "SCRAM-SHA-256";
const createUser: Step = ({ admin, name }) => only(admin.users.alter([{ name, mechanism, password: name }]));
const hasUser: Step = async ({ admin, name }) => (await admin.users.describe()).some((user) => user.name === name);

const rate = "producer_byte_rate";
const setQuota: Step = ({ admin, name }) => only(admin.quotas.alter([{ entity: { user: name }, set: { [rate]: 9 } }]));
const quotaCount: Step = async ({ admin, name }) => (await admin.quotas.describe({ user: name })).length;

const key = "max.message.bytes";
const setConfig: Step = ({ admin, name }) =>
  only(admin.configs.alter([{ type: "topic", name, set: { [key]: "999" } }]));
const hasConfig: Step = async ({ admin, name }) =>
  (await only(admin.configs.describe([{ type: "topic", name }], { keys: [key] }))).configs[0]?.value === "999";

export const acknowledgedChanges: Readonly<Record<string, AcknowledgedChange>> = {
  "a record": {
    steps: [({ kafka, name }) => kafka.producer().send(name, { value: "5" })],
    read: values,
    expected: "012345",
    reliesOnReplicas: true,
  },
  "the deletion of some records": { steps: [deleteBelow(3)], read: startOffset, expected: 3 },
  "the deletion of all records": { steps: [deleteBelow(5)], read: startOffset, expected: 5 },
  "a move to another directory": {
    steps: [...beginInFirstDirectory, moveTo(directories[1])],
    read: async (context) => [await directory(context), await values(context)],
    expected: [directories[1], "01234"],
    reliesOnReplicas: true,
  },
  "the deletion of records before a move": {
    steps: [...beginInFirstDirectory, deleteBelow(3), moveTo(directories[1]), directory],
    read: startOffset,
    expected: 3,
  },
  "the deletion of a topic": { steps: [deleteTopic], read: partitionCount, expected: undefined },
  "a topic with the name of a deleted one": { steps: [deleteTopic, createTopic], read: values, expected: "" },
  "a further partition": {
    steps: [({ admin, name }) => only(admin.topics.addPartitions([{ name, partitions: 2 }]))],
    read: partitionCount,
    expected: 2,
  },
  "the commit of a transaction": {
    steps: [transaction("commit")],
    read: transactionOutcome,
    expected: ["CompleteCommit", "012345"],
    reliesOnReplicas: true,
  },
  "the abort of a transaction": {
    steps: [transaction("abort")],
    read: transactionOutcome,
    expected: ["CompleteAbort", "01234"],
    reliesOnReplicas: true,
  },
  "the fencing of a producer": { steps: [fence, fence], read: producerEpoch, expected: 1, reliesOnReplicas: true },
  "a group's offset": { steps: [commitOffset], read: offsets, expected: [2], reliesOnReplicas: true },
  "the deletion of a group's offset": {
    steps: [commitOffset, ({ admin, name }) => only(admin.groups.deleteOffsets(name, partitionOf(name)))],
    read: offsets,
    expected: [],
    reliesOnReplicas: true,
  },
  "the deletion of a group": {
    steps: [commitOffset, ({ admin, name }) => only(admin.groups.delete([name]))],
    read: hasGroup,
    expected: false,
    reliesOnReplicas: true,
  },
  "a share group's offset": { steps: [setShareOffset], read: shareLags, expected: [3], reliesOnReplicas: true },
  "a share group's acknowledgement": {
    steps: [setShareOffset, acceptRecords],
    read: shareLags,
    expected: [1],
    reliesOnReplicas: true,
  },
  "the deletion of a share group's offsets": {
    steps: [setShareOffset, ({ admin, name }) => only(admin.shareGroups.deleteOffsets(name, [name]))],
    read: shareLags,
    expected: [],
    reliesOnReplicas: true,
  },
  "the deletion of a share group": {
    steps: [setShareOffset, ({ admin, name }) => only(admin.shareGroups.delete([name]))],
    read: hasGroup,
    expected: false,
    reliesOnReplicas: true,
  },
  "an ACL": { steps: [createAcl], read: aclCount, expected: 1 },
  "the deletion of an ACL": {
    steps: [createAcl, ({ admin, name }) => only(admin.acls.delete([{ resourceName: name }]))],
    read: aclCount,
    expected: 0,
  },
  "a user": { steps: [createUser], read: hasUser, expected: true },
  "the deletion of a user": {
    steps: [createUser, ({ admin, name }) => only(admin.users.delete([{ name, mechanism }]))],
    read: hasUser,
    expected: false,
  },
  "a quota": { steps: [setQuota], read: quotaCount, expected: 1 },
  "the deletion of a quota": {
    steps: [setQuota, ({ admin, name }) => only(admin.quotas.alter([{ entity: { user: name }, remove: [rate] }]))],
    read: quotaCount,
    expected: 0,
  },
  "a topic's setting": { steps: [setConfig], read: hasConfig, expected: true },
  "the deletion of a topic's setting": {
    steps: [setConfig, ({ admin, name }) => only(admin.configs.alter([{ type: "topic", name, remove: [key] }]))],
    read: hasConfig,
    expected: false,
  },
};
