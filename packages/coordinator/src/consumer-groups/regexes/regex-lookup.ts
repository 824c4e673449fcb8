/** Resolves regular expressions to topics, a part in each turn of the event loop, and records the result. */
import type { TopicsImage } from "@samsa/metadata/image";
import { RE2JS } from "re2js";
import type { GroupCoordinatorState } from "../../group-coordinator/group-state.ts";
import { PendingGroupChange } from "../../groups/group-change.ts";
import type { GroupRecord } from "../../groups/group-record.ts";
import { computeTopicMetadataHash } from "../../groups/metadata-hash.ts";
import { ConsumerGroup } from "../consumer-group.ts";
import { consumerGroupEpochRecord, resolvedRegexRecord } from "../consumer-group-records.ts";
import { type ResolvedRegex, subscribedTopicsOfMembers } from "../subscribed-topics.ts";

/** The work per turn of the event loop: one unit is matching one name against one part of an expression. */
const partsPerTurn = 10_000;

interface LookUp {
  readonly groupId: string;
  readonly mayDescribe: (topic: string) => boolean;
  readonly topics: TopicsImage;
  readonly version: number;
  readonly startedMs: number;
  /** The matching topics found so far, by regular expression. */
  readonly found: ReadonlyMap<string, Set<string>>;
}

const keyOf = (groupId: string): string => `regexes ${groupId}`;

export function isResolvingRegexes({ services }: GroupCoordinatorState, { id }: ConsumerGroup): boolean {
  return services.isScheduled(keyOf(id));
}

/** The expressions must already be validated, which happens when a member subscribes. */
export function resolveTopicRegexes(
  state: GroupCoordinatorState,
  groupId: string,
  regexes: ReadonlySet<string>,
  mayDescribe: (topic: string) => boolean,
): void {
  const { topics, provenance } = state.services.image();
  const lookUp: LookUp = {
    groupId,
    mayDescribe,
    topics,
    version: provenance.lastContainedOffset,
    startedMs: state.services.nowMs(),
    found: new Map([...regexes].map((regex) => [regex, new Set<string>()])),
  };
  searchOn(state, lookUp, search(lookUp));
}

function searchOn(state: GroupCoordinatorState, lookUp: LookUp, comparisons: Iterator<number>): void {
  state.services.schedule(keyOf(lookUp.groupId), 0, () => {
    for (let parts = 0; parts < partsPerTurn;) {
      const { done, value } = comparisons.next();
      if (done) return resolved(state, lookUp);
      parts += value;
    }
    searchOn(state, lookUp, comparisons);
    return { records: [], response: undefined };
  });
}

/** Yields after each match, with the number of the expression's parts. */
function* search({ topics, found, mayDescribe }: LookUp): Generator<number, undefined> {
  for (const [regex, names] of found) {
    const pattern = RE2JS.compile(regex);
    const parts = pattern.programSize();
    for (const name of topics.byName.keys()) {
      if (pattern.testExact(name) && mayDescribe(name)) names.add(name);
      yield parts;
    }
  }
  return undefined;
}

/** Members or the whole group may have gone in the meantime. */
function resolved(state: GroupCoordinatorState, { groupId, found, topics, version, startedMs }: LookUp) {
  const change = new PendingGroupChange();
  const group = state.groups.get(groupId);
  if (!(group instanceof ConsumerGroup)) return change.result(undefined);
  const regexes = new Map<string, ResolvedRegex>(group.regexes);
  let hasChanged = false;
  for (const [regex, topicNames] of found) {
    if (!group.regexUsers.has(regex)) continue;
    const known = regexes.get(regex)?.topicNames;
    hasChanged ||= (known?.size ?? 0) !== topicNames.size || [...topicNames].some((name) => known?.has(name) !== true);
    const resolution = { topicNames, version, timestampMs: startedMs };
    regexes.set(regex, resolution);
    change.records.push(resolvedRegexRecord(groupId, regex, resolution));
  }
  change.records.push(...newEpoch(state, group, regexes, hasChanged));
  change.whenAppended(() => {
    group.searchedTopics = topics;
    group.searchedMs = state.services.monotonicMs();
  });
  return change.result(undefined);
}

function newEpoch(
  state: GroupCoordinatorState,
  group: ConsumerGroup,
  regexes: ReadonlyMap<string, ResolvedRegex>,
  hasChanged: boolean,
): GroupRecord[] {
  const hash = computeTopicMetadataHash(
    subscribedTopicsOfMembers(group.members.values(), regexes),
    state.services.image(),
  );
  return hasChanged || hash !== group.metadataHash ? [consumerGroupEpochRecord(group.id, group.epoch + 1, hash)] : [];
}
