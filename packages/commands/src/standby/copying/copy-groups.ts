/** Reads the offsets of groups, and writes those that differ in the standby. */
import { type Admin, KafkaError } from "@samsa/client";
import { formatTopicPartition } from "@samsa/client/internals";
import type { GroupBackup } from "../../backup/manifest.ts";
import { restoreGroup, splitIntoChunks } from "../../backup/restore-metadata.ts";
import { isRefusal, type Link, problemOf } from "../link.ts";

export interface GroupOffsets extends GroupBackup {
  readonly hasMembers: boolean;
}

/** The groups that could be read. `onError` gets the reasons for the others. */
async function readGroups(
  admin: Admin,
  onError: (error: unknown) => void,
  isWanted: (groupId: string) => boolean = () => true,
): Promise<GroupOffsets[]> {
  const all = await admin.groups.list({ onMissing: onError });
  const listed = all.filter(({ groupId }) => isWanted(groupId));
  const isShare = ({ type }: { readonly type: string }) => type.toLowerCase() === "share";
  const ids = listed.filter((group) => !isShare(group)).map(({ groupId }) => groupId);
  const committed = new Map((await admin.groups.offsetsOf(ids)).map((outcome) => [outcome.groupId, outcome]));
  const offsetsOf = async (groupId: string): Promise<GroupBackup["offsets"]> => {
    const outcome = committed.get(groupId);
    if (outcome?.error !== undefined) throw outcome.error;
    // An error of a partition is about the lag alone. The leader epochs of the source mean nothing in the standby.
    if (outcome !== undefined)
      return outcome.offsets.map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata }));
    return (await admin.shareGroups.offsets(groupId)).flatMap(({ topic, partition, startOffset, error }) => {
      if (error !== undefined) onError(error);
      return typeof startOffset === "number" ? [{ topic, partition, offset: startOffset, metadata: "" }] : [];
    });
  };
  const groups = listed.map(async (group): Promise<GroupOffsets> => {
    const offsets = await offsetsOf(group.groupId).catch((error: unknown) => {
      if (!KafkaError.is(error) || error.code !== "GROUP_ID_NOT_FOUND") onError(error);
      return [];
    });
    const hasMembers = !/^(?:empty|dead|)$/i.test(group.state);
    return { groupId: group.groupId, isShareGroup: isShare(group), hasMembers, offsets };
  });
  return Promise.all(groups);
}

export async function readSourceGroups(link: Link, problems: string[]): Promise<GroupOffsets[]> {
  const onError = (error: unknown): void => {
    if (isRefusal(error)) link.warnOnce(`Group offsets are skipped. ${problemOf(error)}`);
    else problems.push(`In the source: ${problemOf(error)}`);
  };
  return readGroups(link.sourceAdmin, onError).catch((error: unknown) => {
    if (!isRefusal(error)) throw error;
    onError(error);
    return [];
  });
}

export interface GroupWrite {
  readonly problems: readonly string[];
  /** The groups that keep their own offsets, because they have members in the standby. */
  readonly active: readonly string[];
}

/** The standby's offsets are read each time, because they expire, and readers and other followers change them. */
export async function writeGroups(
  link: Link,
  groups: readonly GroupBackup[],
  { evenIfPromoted = false } = {},
): Promise<GroupWrite> {
  const result = { problems: [] as string[], active: [] as string[] };
  if (groups.length === 0) return result;
  const ids = new Set(groups.map(({ groupId }) => groupId));
  // The offsets of a group that cannot be read are written, which shows the reason.
  const own = await readGroups(
    link.standbyAdmin,
    () => {},
    (groupId) => ids.has(groupId),
  );
  const textOf = (groupId: string, each: GroupBackup["offsets"][number]) =>
    `${formatTopicPartition(each)} ${each.offset} ${JSON.stringify([groupId, each.metadata])}`;
  const present = new Set(own.flatMap(({ groupId, offsets }) => offsets.map((each) => textOf(groupId, each))));
  const changed = groups
    .map((group) => ({ ...group, offsets: group.offsets.filter((each) => !present.has(textOf(group.groupId, each))) }))
    .filter(({ offsets }) => offsets.length > 0);
  for (const some of splitIntoChunks(changed)) {
    const { standbyTopics } = await link.standby.exportMetadata("any");
    const writes = some.map(async (group) => {
      const offsets = group.offsets.filter(
        ({ topic }) => evenIfPromoted || standbyTopics.get(topic)?.source !== undefined,
      );
      if (offsets.length === 0) return;
      await restoreGroup(link.standby, { ...group, offsets }).catch((error: unknown) => {
        const hasMembers = KafkaError.is(error) && /^(?:UNKNOWN_MEMBER_ID|NON_EMPTY_GROUP)$/.test(error.code);
        if (hasMembers) result.active.push(group.groupId);
        else result.problems.push(`In the standby: ${problemOf(error)}`);
      });
    });
    await Promise.all(writes);
  }
  return result;
}
