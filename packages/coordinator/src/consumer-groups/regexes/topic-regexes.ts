/**
 * Subscriptions by regular expression (RE2): which expressions a group has, and when they are resolved again.
 *
 * Resolving goes through all topics of the cluster, so heartbeats do not wait for it: it is done in small parts, and
 * the result increases the group epoch. The member gets its partitions with its next heartbeat.
 */
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import type { ApiError } from "../../groups/api-error.ts";
import type { PendingGroupChange } from "../../groups/group-change.ts";
import type { ConsumerGroup } from "../consumer-group.ts";
import { resolvedRegexTombstone } from "../consumer-group-records.ts";
import type { ConsumerMember } from "../members/consumer-member.ts";
import { listMembersWithUpdate } from "../target-assignment.ts";
import { invalidRegexError } from "./regex-error.ts";
import { isResolvingRegexes, resolveTopicRegexes } from "./regex-lookup.ts";

/** The shortest interval at which a group's expressions are resolved. */
const lookUpIntervalMinMs = 10_000;

/** `known`: the expression has changed, and its topics are known already (an empty one has none). */
export type RegexSubscriptionChange = "none" | "changed" | "known";

export interface RegexSubscription {
  readonly state: GroupCoordinatorState;
  readonly group: ConsumerGroup;
  readonly before: ConsumerMember;
  readonly member: ConsumerMember;
  /** Whether the client is allowed to describe the topic. */
  readonly mayDescribe: (topic: string) => boolean;
}

export function updateRegexSubscription(
  subscription: RegexSubscription,
  change: PendingGroupChange,
): RegexSubscriptionChange | ApiError {
  const { group, before, member } = subscription;
  const [old, regex] = [before.topicRegex, member.topicRegex];
  const users = (regex: string): number => group.regexUsers.get(regex) ?? 0;
  const isChanged = old !== regex;
  if (isChanged && old !== "" && users(old) === 1) change.records.push(resolvedRegexTombstone(group.id, old));
  const isNew = isChanged && regex !== "" && users(regex) === 0;
  const error = isNew ? invalidRegexError(regex) : undefined;
  if (error !== undefined) return error;
  if (isNew || group.regexUsers.size > 0) lookUpWhenDue(subscription, isNew, change);
  if (!isChanged) return "none";
  return regex === "" || (!isNew && group.regexes.has(regex)) ? "known" : "changed";
}

function lookUpWhenDue(subscription: RegexSubscription, isNew: boolean, change: PendingGroupChange): void {
  const { state, group, member, mayDescribe } = subscription;
  if (isResolvingRegexes(state, group)) return;
  const lastMs = group.regexes.size > 0 ? group.searchedMs : Number.NEGATIVE_INFINITY;
  const now = state.services.monotonicMs();
  if (now <= lastMs + lookUpIntervalMinMs) return;
  const regexes = new Set(listMembersWithUpdate(group, member).map(({ topicRegex }) => topicRegex));
  regexes.delete("");
  const isDue =
    isNew ||
    regexes.size !== group.regexes.size ||
    now > lastMs + state.settings().regexRefreshIntervalMs ||
    hasNewTopics(subscription);
  if (isDue && regexes.size > 0) change.whenAppended(() => resolveTopicRegexes(state, group.id, regexes, mayDescribe));
}

function hasNewTopics({ state, group }: RegexSubscription): boolean {
  const { topics } = state.services.image();
  const searched = group.searchedTopics;
  if (searched === topics) return false;
  if (searched === undefined) return true;
  for (const name of topics.byName.keys()) if (searched.topic(name) === undefined) return true;
  group.searchedTopics = topics;
  return false;
}
