/**
 * Selects topics by name, by several comma-separated names, or by a pattern that must match the whole name, as Kafka's
 * tools do. A valid name is never a pattern, or a repeated deletion of `orders.eu` would delete `orders-eu`. Only Kafka's
 * own scripts treat it as one.
 */

import type { Admin } from "@samsa/client";
import { splitCommaList } from "@samsa/env";
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";
import { processTerminal } from "../terminal/terminal.ts";

const nameForm = /^[\w.-]+$/;

interface Named {
  readonly name: string;
}

/**
 * Returns all topics if nothing is requested. Throws `StartError` if a name or pattern matches none, with a similar
 * name if there is one.
 */
export function selectRequestedTopics<Topic extends Named>(
  topics: readonly Topic[],
  requested: readonly string[],
): Topic[] {
  if (requested.length === 0) return [...topics];
  const chosen = new Set<Topic>();
  for (const text of splitCommaList(requested.join())) {
    const found = matching(topics, text);
    if (found.length === 0) throw new StartError(noTopic(text, topics));
    for (const topic of found) chosen.add(topic);
  }
  return [...chosen];
}

/**
 * Returns all topics that the user may see. A list omits the others, so this rejects with `StartError` if a requested
 * name is one of those. `operation` is what the command needs.
 */
export async function listTopicsIncluding(
  admin: Pick<Admin, "topics">,
  requested: readonly string[],
  operation = "DESCRIBE",
): ReturnType<Admin["topics"]["list"]> {
  const topics = await admin.topics.list();
  const unlisted = splitCommaList(requested.join()).filter(
    (text) => nameForm.test(text) && matching(topics, text).length === 0,
  );
  for (const { name, error } of unlisted.length === 0 ? [] : await admin.topics.describe(unlisted))
    if (error?.code === "TOPIC_AUTHORIZATION_FAILED")
      throw new StartError(`The user has no permission to ${operation} the topic ${name}.`);
  return topics;
}

function noTopic(name: string, topics: readonly Named[]): string {
  const nearest = findMostSimilarName(
    name,
    topics.map((topic) => topic.name),
  );
  return `Topic ${name} does not exist${nearest === undefined ? "." : `; did you mean ${nearest}?`}`;
}

/** The name of an existing topic is no pattern in Kafka's scripts either. */
function matching<Topic extends Named>(topics: readonly Topic[], text: string): Topic[] {
  const exact = topics.filter(({ name }) => name === text);
  if (exact.length > 0) return exact;
  const pattern = compileAnchoredPattern(text);
  return topics.filter(({ name }) => pattern.test(name));
}

export function compileAnchoredPattern(text: string): RegExp {
  if (nameForm.test(text) && !processTerminal.isForKafkaScripts) return new RegExp(`^${text.replaceAll(".", "\\.")}$`);
  try {
    return new RegExp(`^(?:${text})$`);
  } catch {
    throw new StartError(`${text} is neither a valid topic name nor a valid pattern.`);
  }
}
