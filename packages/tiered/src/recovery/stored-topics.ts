/** Finds the topics in an object store by the names of their objects. */
import type { ObjectStore } from "@samsa/env";
import type { TieredPartition } from "../layout/object-names.ts";

export interface StoredSegmentName {
  readonly id: string;
  readonly startOffset: number;
  /** The size of its `.log` object, which may be compressed. */
  readonly storedBytes: number;
  /** Without its manifest, the copy was interrupted. */
  readonly isComplete: boolean;
}

export interface RemotePartitionListing extends TieredPartition {
  /** By offset. */
  readonly segments: readonly StoredSegmentName[];
}

export interface RemoteTopicListing {
  readonly topic: string;
  readonly topicId: string;
  /** Those with objects, by number. */
  readonly partitions: readonly RemotePartitionListing[];
}

/** A store with more has to be searched by topic. */
const segmentsMax = 2_000_000;
const uuid = "[A-Za-z0-9_-]{22}";
const objectName = new RegExp(`^([^/]+)-(${uuid})/(\\d{1,10})/(\\d{20})-(${uuid})\\.(log|indexes|rsm-manifest)$`);
const folderName = new RegExp(`^.+-${uuid}$`);

export interface RemoteTopicsQuery {
  /** Names of topics, or of their folders: `TOPIC-ID`. Undefined for all. */
  readonly names: readonly string[] | undefined;
  /** Called with the number of objects so far. */
  readonly progress: (objects: number) => void;
}

/** Rejects with `ObjectStoreError`. */
export async function listRemoteTopics(
  store: ObjectStore,
  prefix: string,
  { names, progress }: RemoteTopicsQuery,
): Promise<RemoteTopicListing[]> {
  const found = new Topics();
  let objects = 0;
  for (const begin of beginnings(names)) {
    for await (const { key, sizeInBytes } of store.list(prefix + begin)) {
      progress(++objects);
      found.add(key.slice(prefix.length), sizeInBytes, names);
    }
  }
  return found.sorted();
}

function beginnings(names: readonly string[] | undefined): readonly string[] {
  if (names === undefined) return [""];
  return names.flatMap((name) => (folderName.test(name) ? [`${name}-`, `${name}/`] : [`${name}-`]));
}

interface Found {
  readonly topic: string;
  readonly topicId: string;
  readonly partitions: Map<number, Map<string, StoredSegmentName>>;
}

class Topics {
  readonly #byFolder = new Map<string, Found>();
  #segments = 0;

  add(name: string, sizeInBytes: number, requested: readonly string[] | undefined): void {
    const [, topic = "", topicId = "", partition, offset, id = "", suffix] = objectName.exec(name) ?? [];
    if (suffix === undefined) return;
    const folder = `${topic}-${topicId}`;
    if (requested !== undefined && !requested.includes(topic) && !requested.includes(folder)) return;
    const found = this.#byFolder.get(folder) ?? { topic, topicId, partitions: new Map() };
    this.#byFolder.set(folder, found);
    const segments = found.partitions.get(Number(partition)) ?? new Map<string, StoredSegmentName>();
    found.partitions.set(Number(partition), segments);
    const known = segments.get(id);
    if (known === undefined && ++this.#segments > segmentsMax)
      throw new Error(`The object store has more than ${segmentsMax} segments: recover the topics by name.`);
    segments.set(id, {
      id,
      startOffset: Number(offset),
      storedBytes: suffix === "log" ? sizeInBytes : (known?.storedBytes ?? 0),
      isComplete: suffix === "rsm-manifest" || known?.isComplete === true,
    });
  }

  sorted(): RemoteTopicListing[] {
    return Array.from(this.#byFolder.values(), ({ topic, topicId, partitions }) => ({
      topic,
      topicId,
      partitions: [...partitions]
        .sort(([one], [other]) => one - other)
        .map(([partition, segments]) => ({
          topic,
          topicId,
          partition,
          segments: [...segments.values()].sort((one, other) => one.startOffset - other.startOffset),
        })),
    }));
  }
}
