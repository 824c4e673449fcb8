/** The topics that members subscribe to, by name or regular expression. */
import type { ConsumerMember } from "./members/consumer-member.ts";

/** The topics that matched a regular expression when it was last resolved. */
export interface ResolvedRegex {
  readonly topicNames: ReadonlySet<string>;
  /** The offset of the metadata that it was resolved with. */
  readonly version: number;
  readonly timestampMs: number;
}

/** The resolved topics by regular expression. */
export type ResolvedRegexes = ReadonlyMap<string, ResolvedRegex>;

const none: ReadonlySet<string> = new Set();

export function subscribedTopicsOfMember(
  { topicNames, topicRegex }: ConsumerMember,
  regexes: ResolvedRegexes,
): ReadonlySet<string> {
  const matching = regexes.get(topicRegex)?.topicNames ?? none;
  if (matching.size === 0) return topicNames;
  return topicNames.size === 0 ? matching : new Set([...topicNames, ...matching]);
}

export function subscribedTopicsOfMembers(
  members: Iterable<ConsumerMember>,
  regexes: ResolvedRegexes,
): ReadonlySet<string> {
  const topics = new Set<string>();
  const seen = new Set<ReadonlySet<string>>();
  for (const member of members) {
    const own = subscribedTopicsOfMember(member, regexes);
    // Members with the same regular expression share one set of topics.
    if (seen.has(own)) continue;
    seen.add(own);
    for (const topic of own) topics.add(topic);
  }
  return topics;
}
