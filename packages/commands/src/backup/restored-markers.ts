/**
 * Keeps discarded dead jobs and resolved dead letters from returning in a restored or promoted topic. Their markers name
 * the id of the topic, and its copy has another id. So each marker is written again with that id.
 */
import type { Kafka } from "@samsa/client";
import {
  deadTopicOf,
  readRange,
  readRanges,
  removedTopicOf,
  resolvedTopicOf,
  topicIdOfRemovalMarker,
  topicIdOfResolvedMarker,
} from "@samsa/client/internals";
import { messageOf } from "@samsa/env";

export interface CopiedTopic {
  readonly name: string;
  readonly id: string;
  readonly formerId: string;
  /** A later marker does not count, because the cluster may lack the job or record that was sent again before it. */
  readonly completeMs: number;
}

/** Whether the topic can have the markers of another topic. */
export const mayHaveMarkers = (name: string): boolean =>
  name.endsWith(resolvedTopicOf("")) || name.endsWith(removedTopicOf(""));

/** The topics that can have the markers of this topic. */
export function markerTopicsOf(name: string): string[] {
  const suffix = deadTopicOf("");
  return [resolvedTopicOf(name), ...(name.endsWith(suffix) ? [removedTopicOf(name.slice(0, -suffix.length))] : [])];
}

/** For the topics that were copied together with their markers, and are open. Resolves with a warning for each failure. */
export async function renewMarkers(kafka: Kafka, topics: readonly CopiedTopic[]): Promise<string[]> {
  const names = new Set(topics.map(({ name }) => name));
  const warnings: string[] = [];
  for (const topic of topics)
    for (const markerTopic of markerTopicsOf(topic.name).filter((name) => names.has(name)))
      await writeMarkersAgain(kafka, topic, markerTopic).catch((error: unknown) =>
        warnings.push(
          `${topic.name} lists its discarded and retried records again, because ${markerTopic} could not be updated: ${messageOf(error)}`,
        ),
      );
  return warnings;
}

async function writeMarkersAgain(
  kafka: Kafka,
  { id, formerId, completeMs }: CopiedTopic,
  markerTopic: string,
): Promise<void> {
  const [range, ...others] = await readRanges(kafka.admin(), markerTopic);
  if (range === undefined || others.length > 0) return;
  const isOfDeadLetters = markerTopic.endsWith(resolvedTopicOf(""));
  const topicIdOf = isOfDeadLetters ? topicIdOfResolvedMarker : topicIdOfRemovalMarker;
  await using producer = kafka.producer<string, string>();
  for await (const records of readRange(kafka, range)) {
    const values = records.filter(({ timestamp }) => timestamp <= completeMs).map(({ value }) => value);
    // An application's own topic can have such a name too, and may be large.
    if (isOfDeadLetters && values.every((value) => topicIdOf(value) === undefined)) return;
    const markers = values.filter((value) => topicIdOf(value) === formerId).map(String);
    await Promise.all(markers.map((value) => producer.send(markerTopic, { value: value.replace(formerId, id) })));
  }
}
