/** Why members of a group get no records, in the words that their logs, the commands and the console share. */
import { explainMissingTopic } from "../../consumer/group/missing-topic-log.ts";
import { formatTopicPartition } from "../../offsets/topic-partition.ts";
import type { Admin } from "../admin.ts";
import type { GroupDescription, GroupMember } from "./describe-group.ts";

export interface MemberWait {
  readonly cause: "rebalance" | "instance id" | "handover" | "no partitions";
  readonly message: string;
}

type Group = Pick<GroupDescription, "state" | "members"> & { readonly type: GroupDescription["type"] | "share" };
type Subscriber = Pick<GroupMember, "topics" | "topicPattern" | "partitions">;

const oldSessionHint =
  "A process that has ended without close() stays a member until its session expires, after 45 seconds by default";

/** The names and patterns that the members subscribe to. A classic group reports none while it rebalances. */
export function subscriptionOf(members: readonly Subscriber[]): string[] {
  const all = members.flatMap(({ topics, topicPattern }) => (topicPattern ? [...topics, `/${topicPattern}/`] : topics));
  return [...new Set(all)].toSorted();
}

/** Returns each cause once. */
export async function explainGroupWaits(admin: Admin, group: Group): Promise<string[]> {
  const waits = [explainRebalance(group), ...group.members.map((member) => explainMemberWait(group, member))];
  const byCause = new Map(waits.flatMap((wait) => (wait === undefined ? [] : [[wait.cause, wait.message]])));
  return [...(await explainMissingTopics(admin, group.members)), ...byCause.values()];
}

/** Returns nothing if the topics cannot be described. */
export async function explainMissingTopics(admin: Admin, members: readonly Subscriber[]): Promise<string[]> {
  const assigned = new Set(members.flatMap(({ partitions }) => partitions.map(({ topic }) => topic)));
  const unread = [...new Set(members.flatMap(({ topics }) => topics))].filter((name) => !assigned.has(name));
  const described = unread.length === 0 ? [] : await admin.topics.describe(unread).catch(() => []);
  return described.flatMap(({ name, error }) =>
    error?.code === "UNKNOWN_TOPIC_OR_PARTITION" ? explainMissingTopic(name) : [],
  );
}

/** Only a classic group stops all its members. */
export function explainRebalance({ state }: Group): MemberWait | undefined {
  const message = `The group rebalances, and waits for a member that has ended or is still processing a record. ${oldSessionHint}`;
  return state === "PreparingRebalance" ? { cause: "rebalance", message } : undefined;
}

/** Returns undefined if the member has work, or if no other member is the reason. */
export function explainMemberWait({ type, members }: Group, member: GroupMember): MemberWait | undefined {
  if (type === "share" || member.partitions.length > 0 || member.tasks.length > 0) return undefined;
  const waiter = nameOf(member);
  if (member.targetPartitions.length > 0) {
    const target = new Set(member.targetPartitions.map(formatTopicPartition));
    const holder = members.find(({ partitions }) => partitions.some((each) => target.has(formatTopicPartition(each))));
    const message =
      holder && `The member ${waiter} waits until ${nameOf(holder)} gives up partitions. ${oldSessionHint}`;
    return message === undefined ? undefined : { cause: "handover", message };
  }
  const holder = members.find((other) => readsTopicOf(other, member));
  if (holder === undefined) return undefined;
  // A classic group has removed its ended members before it assigns partitions.
  const hint = type === "classic" ? "It takes over when a member leaves, or when partitions are added" : oldSessionHint;
  return {
    cause: "no partitions",
    message: `The member ${waiter} has no partitions, because others have them all, such as ${nameOf(holder)}. ${hint}`,
  };
}

/** For a static member that the group has not accepted. */
export function explainTakenInstanceId({ members }: Group, instanceId: string | null): MemberWait | undefined {
  const holder = members.find((member) => instanceId !== null && member.instanceId === instanceId);
  const message = holder && `The member ${nameOf(holder)} still has the instanceId ${instanceId}. ${oldSessionHint}`;
  return message === undefined ? undefined : { cause: "instance id", message };
}

function readsTopicOf(reader: GroupMember, { topics, topicPattern }: GroupMember): boolean {
  const hasSamePattern = topicPattern !== undefined && reader.topicPattern === topicPattern;
  return reader.partitions.some(({ topic }) => hasSamePattern || topics.includes(topic));
}

function nameOf({ memberId, host }: GroupMember): string {
  return `${memberId} (${host.replace(/^\//, "")})`;
}
