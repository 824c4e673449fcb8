/**
 * What the manifests of a topic's segments do not say: a small object in the topic's folder, from which the topic can be
 * recovered when its cluster is lost.
 *
 * Invariant: only the cluster that the note names deletes the topic's objects.
 */
import { contentOf, type ObjectStore, ObjectStoreError } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { Fields } from "../layout/json-fields.ts";

export interface TopicNote {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: number;
  /** The topic's own settings. */
  readonly settings: Readonly<Record<string, string>>;
  /** The id under which the cluster's schemas are saved; undefined if it has none. */
  readonly schemasTopicId?: string | undefined;
  /** The cluster that has the topic. */
  readonly clusterId: string;
  /** The cluster is recovering the topic and may not have it yet. */
  readonly isBeingRecovered: boolean;
}

type TopicName = Pick<TopicNote, "topic" | "topicId">;

export function topicNoteKey(prefix: string, { topic, topicId }: TopicName): string {
  return `${prefix}${topic}-${topicId}/samsa-topic.json`;
}

export function formatTopicNote(note: TopicNote): string {
  const settings = Object.fromEntries(Object.entries(note.settings).sort(([one], [other]) => (one < other ? -1 : 1)));
  return `${JSON.stringify({ version: 1, ...note, settings })}\n`;
}

/** Throws `ProtocolError`. */
function parseTopicNote(text: string): TopicNote {
  const note = Fields.parse("topic", text);
  const settings = note.fields("settings");
  return {
    topic: note.text("topic"),
    topicId: note.text("topicId"),
    partitions: note.wholeNumber("partitions"),
    settings: Object.fromEntries(Array.from(settings.entries(), ([name]) => [name, settings.text(name)])),
    schemasTopicId: note.get("schemasTopicId") === undefined ? undefined : schemasTopicIdOf(note),
    clusterId: note.text("clusterId"),
    isBeingRecovered: note.get("isBeingRecovered") === true,
  };
}

/** It becomes a part of a key. */
function schemasTopicIdOf(note: Fields): string {
  const id = note.text("schemasTopicId");
  if (!/^[\w-]{22}$/.test(id)) throw new ProtocolError("topic.schemasTopicId", "is not a topic id");
  return id;
}

/** Rejects with `ObjectStoreError`. */
export function writeTopicNote(store: ObjectStore, prefix: string, note: TopicNote): Promise<void> {
  return store.put(topicNoteKey(prefix, note), contentOf(Buffer.from(formatTopicNote(note))));
}

/** Resolves to undefined if there is none. Rejects with `ObjectStoreError` or `ProtocolError`. */
export async function readTopicNote(
  store: ObjectStore,
  prefix: string,
  topic: TopicName,
): Promise<TopicNote | undefined> {
  const content = await readIfThere(store, topicNoteKey(prefix, topic));
  return content === undefined ? undefined : parseTopicNote(content);
}

/** Resolves to undefined if there is no such object. Rejects with `ObjectStoreError`. */
export async function readIfThere(store: ObjectStore, key: string): Promise<string | undefined> {
  try {
    return (await store.get(key)).toString("utf8");
  } catch (error) {
    if (error instanceof ObjectStoreError && error.problem === "missing") return undefined;
    throw error;
  }
}
