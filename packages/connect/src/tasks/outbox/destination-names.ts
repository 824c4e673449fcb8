/**
 * Which queues and topics the rows of an outbox may reach. The worker has the permissions of all its connectors, so
 * without these rules whoever can insert a row could write any of their topics.
 */
import { RE2JS } from "re2js";
import type { OutboxDestination, OutboxScope } from "../../connector/rows/outbox.ts";

export interface ClusterTopics {
  readonly storageTopics: readonly string[];
  readonly sourcesOf: (topic: string) => readonly string[];
}

/** Returns why the destination is forbidden, if it is. */
export function findNameRefusal(
  { kind, topic }: OutboxDestination,
  { topicPrefix, patterns, tableTopics }: OutboxScope,
  { storageTopics, sourcesOf }: ClusterTopics,
): string | undefined {
  if (kind !== "event" && kind !== "job") return "Its kind is neither event nor job.";
  if (!/^[\w.-]{1,249}$/.test(topic)) return "A name has at most 249 letters, digits and . _ -";
  if (topic.startsWith("_") || storageTopics.includes(topic)) return "It is an internal topic.";
  const ownName = topic.startsWith(`${topicPrefix}.`) ? topic.slice(topicPrefix.length + 1) : undefined;
  const isListed = patterns.includes(topic);
  const isPermitted = isListed || /^[^.]+$/.test(ownName ?? "") || patterns.some((each) => matches(each, topic));
  // The advice is a name, because a deploy key may not set outbox.topics, and `samsa dev` sets it itself.
  const advice = `Use a name such as ${topicPrefix}.${(ownName ?? topic).replaceAll(".", "-")}.`;
  if (!isPermitted)
    return `The connector may not write it. ${advice} An administrator can also add the name to the setting outbox.topics, or set outbox.enabled=false if another connector delivers this outbox.`;
  if (tableTopics().includes(topic) || sourcesOf(topic).length > 0) return "A source connector writes that topic.";
  if (isListed) return undefined;
  if (ownName?.includes(".")) return `It can be the topic of a table. ${advice}`;
  if (
    /\.(?:delayed|dead|dead\.removed|recurring)$/.test(topic) ||
    (ownName === undefined && /\.scheduler(?:\.ready)?$/.test(topic))
  )
    return `It can be a part of a queue. Use a name such as ${topicPrefix}.NAME that does not end like this one.`;
  return undefined;
}

const matches = (pattern: string, topic: string): boolean =>
  RE2JS.matches(pattern.split("*").map(RE2JS.quote).join(".*"), topic);
