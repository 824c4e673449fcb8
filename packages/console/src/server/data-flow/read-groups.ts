/** The topics that each group reads, with its lag, and those that streams applications write. */
import { type Admin, KafkaError, type TopicPartition } from "@samsa/client";
import type { ConsoleContext } from "../context.ts";
import { errorMessageOf, httpStatusForError } from "../failure.ts";
import { describeGroupOfAnyType } from "../groups/describe-any-group.ts";
import { findFinishedGroups, type GroupPosition } from "../groups/finished-groups.ts";
import { fetchShareGroupPositions } from "../groups/group-positions.ts";
import { withoutDeletedRecords } from "../groups/without-deleted-records.ts";

/** Groups with members come first. */
const groupsMax = 5000;
/** Share groups, and groups without committed offsets, need requests of their own. */
const singleGroupsMax = 100;

export interface GroupTopicProgress {
  /** The sum of the committed offsets. */
  readonly position: number | null;
  readonly lag: number | null;
}

export interface GroupWithTopics {
  readonly groupId: string;
  readonly isShared: boolean;
  readonly isStreamsGroup: boolean;
  readonly hasMembers: boolean;
  readonly topics: ReadonlyMap<string, GroupTopicProgress>;
}

/** `notify` gets the reasons why groups are missing. */
export async function readGroups(
  context: ConsoleContext,
  notify: (reason: string) => void,
): Promise<GroupWithTopics[]> {
  const { admin } = context;
  const listed = await admin.groups.list({ onMissing: (error) => notify(errorMessageOf(error)) });
  const groups = listed
    // The groups of Connect's workers and of registries read no topics.
    .filter(({ protocolType }) => protocolType !== "connect" && protocolType !== "sr")
    .map(({ groupId, type, state }) => ({
      groupId,
      isShared: type.toLowerCase() === "share",
      isStreamsGroup: type.toLowerCase() === "streams",
      hasMembers: state !== "Empty" && state !== "Dead",
    }))
    .toSorted((a, b) => Number(b.hasMembers) - Number(a.hasMembers));
  const chosen = groups.slice(0, groupsMax);
  const ids = chosen.filter(({ isShared }) => !isShared).map(({ groupId }) => groupId);
  const committed = ids.length === 0 ? [] : await admin.groups.offsetsOf(ids);
  const positions = new Map<string, readonly GroupPosition[]>(
    committed.map(({ groupId, offsets = [] }) => [groupId, offsets]),
  );
  const single = chosen.filter(
    ({ groupId, isShared, hasMembers }) => isShared || (hasMembers && positions.get(groupId)?.length === 0),
  );
  await Promise.all(
    single.slice(0, singleGroupsMax).map(async ({ groupId, isShared }) => {
      positions.set(groupId, await unlessRefused(positionsOfMembers(admin, groupId, isShared)));
    }),
  );
  const omitted = groups.length - chosen.length + Math.max(0, single.length - singleGroupsMax);
  if (omitted > 0) notify(`The cluster has too many groups: ${omitted} are left out.`);
  // DESCRIBE on the cluster lists all groups. Those that the user may not describe are not missing for them.
  const failed = committed.find(({ error }) => error !== undefined && httpStatusForError(error) !== 403)?.error;
  if (failed !== undefined) notify(errorMessageOf(failed));
  const unread = await withoutDeletedRecords(admin, [...positions.values()]);
  const unreadById = new Map(Array.from(positions.keys(), (groupId, index) => [groupId, unread[index]]));
  const positionsOf = (groupId: string): readonly GroupPosition[] => unreadById.get(groupId) ?? [];
  const stopped = chosen.filter(({ hasMembers, isShared }) => !hasMembers && !isShared);
  const finished = await findFinishedGroups(context, new Map(stopped.map(({ groupId: id }) => [id, positionsOf(id)])));
  return chosen.map((group) => {
    const own = positionsOf(group.groupId);
    // The rate follows the committed offsets, because retention is no reading.
    const topics = progressByTopic(
      (positions.get(group.groupId) ?? []).map((each, index) => ({
        ...each,
        lag: finished.has(group.groupId) ? 0 : own[index]?.lag,
      })),
    );
    return { ...group, topics };
  });
}

async function positionsOfMembers(admin: Admin, groupId: string, isShared: boolean): Promise<readonly GroupPosition[]> {
  const assigned = (await describeGroupOfAnyType(admin, groupId)).members.flatMap(({ partitions }) => partitions);
  return isShared ? fetchShareGroupPositions(admin, groupId, assigned) : assigned;
}

function progressByTopic(positions: readonly GroupPosition[]): ReadonlyMap<string, GroupTopicProgress> {
  const sum = (values: readonly (number | null | undefined)[]) =>
    values.reduce<number | null>((total, value) => (value == null ? total : (total ?? 0) + value), null);
  return new Map(
    Array.from(
      Map.groupBy(positions, ({ topic }) => topic),
      ([topic, own]) => [
        topic,
        {
          position: sum(own.map(({ offset }) => offset)),
          lag: own.some(({ offset, lag }) => offset != null && lag == null) ? null : sum(own.map(({ lag }) => lag)),
        },
      ],
    ),
  );
}

/** The application id, and then the process id of Samsa's streams, or the process id and the thread of Kafka's. */
const streamsTransactionalIds = [/^(.+)-[\w-]{22}$/, /^(.+)-[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?:-\d+)?$/];

/**
 * Returns the topics that the applications have written, by application id. Kafka does not record who writes a topic,
 * except for the ids of producers, which only transactions connect to a name.
 */
export async function readApplicationOutputs(
  admin: Admin,
  applicationIds: ReadonlySet<string>,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, ReadonlySet<string>>> {
  const outputs = new Map<string, Set<string>>();
  if (applicationIds.size === 0) return outputs;
  const applicationOf = new Map<number, string>();
  for (const { transactionalId, producerId } of await unlessRefused(admin.transactions.list())) {
    const ids = streamsTransactionalIds.flatMap((pattern) => pattern.exec(transactionalId)?.[1] ?? []);
    const id = ids.find((each) => applicationIds.has(each));
    if (id !== undefined) applicationOf.set(producerId, id);
  }
  if (applicationOf.size === 0) return outputs;
  const described = admin.transactions.producers(partitions, { producerIds: [...applicationOf.keys()] });
  for (const { topic, producers = [] } of await unlessRefused(described))
    for (const { producerId } of producers) {
      const id = applicationOf.get(producerId);
      if (id !== undefined) outputs.set(id, (outputs.get(id) ?? new Set<string>()).add(topic));
    }
  return outputs;
}

function unlessRefused<Item>(request: Promise<readonly Item[]>): Promise<readonly Item[]> {
  return request.catch((error: unknown) => (KafkaError.is(error) ? [] : Promise.reject(error)));
}
