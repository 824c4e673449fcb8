/** Describes a group of any type. Kafka has other requests for share groups than for all others. */
import { type Admin, KafkaError } from "@samsa/client";

type Described = Awaited<ReturnType<Admin["groups"]["describe"]>>[number];
type OtherGroup = Omit<Exclude<Described, { readonly error: KafkaError }>, "error">;

export type GroupDescriptionOfAnyType = Omit<OtherGroup, "type"> & { readonly type: OtherGroup["type"] | "share" };

/** Rejects with GROUP_ID_NOT_FOUND if there is no such group. */
export async function describeGroupOfAnyType(admin: Admin, groupId: string): Promise<GroupDescriptionOfAnyType> {
  const [described] = await admin.groups.describe([groupId]);
  if (described !== undefined && described.error === undefined) return described;
  return (await describeShareGroup(admin, groupId)) ?? Promise.reject(described?.error);
}

/** Returns undefined if there is no such share group, or if the brokers do not support them. */
async function describeShareGroup(admin: Admin, groupId: string): Promise<GroupDescriptionOfAnyType | undefined> {
  const [described] = await admin.shareGroups.describe([groupId]);
  if (described === undefined || isShareGroupNotFoundError(described.error)) return undefined;
  if (described.error !== undefined) throw described.error;
  const members = described.members.map((member) => ({
    ...member,
    instanceId: null,
    targetPartitions: member.partitions,
    isClassic: false,
    tasks: [],
  }));
  return { ...described, type: "share", members };
}

export async function isShareGroup(admin: Admin, groupId: string): Promise<boolean> {
  const [described] = await admin.shareGroups.describe([groupId]);
  return described?.error === undefined;
}

/** Whether the error means that there is no share group of that name. */
export function isShareGroupNotFoundError(error: unknown): boolean {
  const codes = ["GROUP_ID_NOT_FOUND", "UNSUPPORTED_VERSION", "INVALID_GROUP_ID"];
  return KafkaError.is(error) && codes.includes(error.code);
}
