/** The lag of a group: in records as Kafka's tools count it, and the partition with the most. */
import { type Admin, type KafkaError as ClientError, KafkaError, type TopicPartition } from "@samsa/client";
import { mapConcurrently } from "@samsa/env";
import { errorMessageOf } from "../failure.ts";
import { isShareGroupNotFoundError } from "./describe-any-group.ts";

export interface PartitionWithMostLag {
  readonly topic: string;
  readonly partition: number;
  readonly lag: number;
}

export interface GroupLag {
  readonly name: string;
  /** The sum over all partitions with known end offsets; null if the coordinator does not return the committed ones. */
  readonly lag: number | null;
  /** The partition with the most lag; null if there is none. */
  readonly worst: PartitionWithMostLag | null;
  /** Why the lag is unknown or incomplete. */
  readonly trouble: string | null;
}

interface PartitionLag extends TopicPartition {
  readonly lag?: number | null | undefined;
  readonly error?: ClientError | undefined;
}

/** Limits the requests for groups without committed offsets, which each need their own. */
const concurrentGroupsMax = 100;

export async function fetchGroupLags(
  admin: Admin,
  names: readonly string[],
  committed: ReturnType<Admin["groups"]["offsetsOf"]> = admin.groups.offsetsOf(names),
): Promise<GroupLag[]> {
  const unknown = (name: string, error: unknown): GroupLag => {
    if (!KafkaError.is(error)) throw error;
    return { name, lag: null, worst: null, trouble: errorMessageOf(error) };
  };
  try {
    return await mapConcurrently(await committed, concurrentGroupsMax, async (group) => {
      const { groupId: name } = group;
      if (group.error !== undefined) return unknown(name, group.error);
      if (group.offsets.length > 0) return sumPartitionLags(name, group.offsets);
      return shareOffsets(admin, name).then(
        (offsets) => sumPartitionLags(name, offsets),
        (error: unknown) => unknown(name, error),
      );
    });
  } catch (error) {
    return names.map((name) => unknown(name, error));
  }
}

/** Share groups have no committed offsets, but a state of their own. Returns nothing for other groups. */
async function shareOffsets(admin: Admin, name: string): Promise<readonly PartitionLag[]> {
  return admin.shareGroups.offsets(name).catch((error: unknown) => {
    if (isShareGroupNotFoundError(error)) return [];
    throw error;
  });
}

export function sumPartitionLags(name: string, partitions: readonly PartitionLag[]): GroupLag {
  let sum = 0;
  let worst: PartitionWithMostLag | null = null;
  for (const { topic, partition, lag } of partitions) {
    sum += lag ?? 0;
    if ((lag ?? 0) > (worst?.lag ?? 0)) worst = { topic, partition, lag: lag ?? 0 };
  }
  const failed = partitions.find(({ error }) => error)?.error;
  return { name, lag: sum, worst, trouble: failed === undefined ? null : errorMessageOf(failed) };
}
