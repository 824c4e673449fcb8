/**
 * Selects topics by name, by several comma-separated names, or by a pattern that must match the whole name, as Kafka's
 * tools do.
 */
import { findMostSimilarName } from "../calling/nearest-key.ts";
import { StartError } from "../calling/start-error.ts";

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
  const texts = requested.flatMap((each) => each.split(",")).map((each) => each.trim());
  for (const text of texts.filter((each) => each !== "")) {
    const found = matching(topics, text);
    if (found.length === 0) throw new StartError(noTopic(text, topics));
    for (const topic of found) chosen.add(topic);
  }
  return [...chosen];
}

function noTopic(name: string, topics: readonly Named[]): string {
  const nearest = findMostSimilarName(
    name,
    topics.map((topic) => topic.name),
  );
  return `Topic ${name} does not exist${nearest === undefined ? "." : `; did you mean ${nearest}?`}`;
}

/** The name of an existing topic is not treated as a pattern, so its dots match only dots. */
function matching<Topic extends Named>(topics: readonly Topic[], text: string): Topic[] {
  const exact = topics.filter(({ name }) => name === text);
  if (exact.length > 0) return exact;
  const pattern = compileAnchoredPattern(text);
  return topics.filter(({ name }) => pattern.test(name));
}

export function compileAnchoredPattern(text: string): RegExp {
  try {
    return new RegExp(`^(?:${text})$`);
  } catch {
    throw new StartError(`${text} is neither a valid topic name nor a valid pattern.`);
  }
}
