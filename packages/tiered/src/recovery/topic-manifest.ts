/**
 * The topic manifest has what the manifests of its segments lack. It is a small object in the topic's folder, from
 * which the topic can be recovered when its cluster is lost.
 *
 * Invariant: only the cluster that it names deletes the topic's objects.
 */
import { type ObjectStore, ObjectStoreError, objectContentFromBytes } from "@samsa/env";
import { ProtocolError } from "@samsa/protocol";
import { JsonFieldReader } from "../layout/json-fields.ts";

export interface TopicManifest {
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

type TopicName = Pick<TopicManifest, "topic" | "topicId">;

export function topicManifestKey(prefix: string, { topic, topicId }: TopicName): string {
  return `${prefix}${topic}-${topicId}/samsa-topic.json`;
}

export function formatTopicManifest(manifest: TopicManifest): string {
  const settings = Object.fromEntries(
    Object.entries(manifest.settings).sort(([one], [other]) => (one < other ? -1 : 1)),
  );
  return `${JSON.stringify({ version: 1, ...manifest, settings })}\n`;
}

/** Throws `ProtocolError`. */
function parseTopicManifest(text: string): TopicManifest {
  const manifest = JsonFieldReader.parse("topic", text);
  const settings = manifest.fields("settings");
  return {
    topic: manifest.text("topic"),
    topicId: manifest.text("topicId"),
    partitions: manifest.wholeNumber("partitions"),
    settings: Object.fromEntries(Array.from(settings.entries(), ([name]) => [name, settings.text(name)])),
    schemasTopicId: manifest.get("schemasTopicId") === undefined ? undefined : schemasTopicIdOf(manifest),
    clusterId: manifest.text("clusterId"),
    isBeingRecovered: manifest.get("isBeingRecovered") === true,
  };
}

/** It becomes a part of a key. */
function schemasTopicIdOf(manifest: JsonFieldReader): string {
  const id = manifest.text("schemasTopicId");
  if (!/^[\w-]{22}$/.test(id)) throw new ProtocolError("topic.schemasTopicId", "is not a topic id");
  return id;
}

/** Rejects with `ObjectStoreError`. */
export function writeTopicManifest(store: ObjectStore, prefix: string, manifest: TopicManifest): Promise<void> {
  return store.put(
    topicManifestKey(prefix, manifest),
    objectContentFromBytes(Buffer.from(formatTopicManifest(manifest))),
  );
}

/** Resolves to undefined if there is none. Rejects with `ObjectStoreError` or `ProtocolError`. */
export async function readTopicManifest(
  store: ObjectStore,
  prefix: string,
  topic: TopicName,
): Promise<TopicManifest | undefined> {
  const content = await readObjectIfExists(store, topicManifestKey(prefix, topic));
  return content === undefined ? undefined : parseTopicManifest(content);
}

/** Resolves to undefined if there is no such object. Rejects with `ObjectStoreError`. */
export async function readObjectIfExists(store: ObjectStore, key: string): Promise<string | undefined> {
  try {
    return (await store.get(key)).toString("utf8");
  } catch (error) {
    if (error instanceof ObjectStoreError && error.problem === "missing") return undefined;
    throw error;
  }
}
