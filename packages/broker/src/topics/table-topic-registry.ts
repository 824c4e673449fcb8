/**
 * The topics that are tables (`samsa.table.name`), for the sidecar server that writes the tables.
 *
 * Invariant: retention keeps the records of these topics until it is known that their tables have them, also on a node
 * that writes no tables.
 */
import { type ConfigurationsImage, emptyMetadataImage, type MetadataImage } from "@samsa/metadata/image";
import { configResourceType } from "@samsa/protocol";
import type { NodeConfig } from "../configuration/node-config.ts";
import type { HostedPartitions } from "../partitions/partitions.ts";

export interface RegisteredTableTopic {
  readonly topic: string;
  readonly topicId: string;
  /** The name of the table. */
  readonly name: string;
  /**
   * Whether this node writes the table: the one that leads the first partition. If the topic is in the node's own list,
   * that one may be an Apache Kafka, so each node with the list writes it. Several writers do no harm.
   */
  readonly isLed: boolean;
  /** Whether a new table has only the latest row of each key. */
  readonly isLatest: boolean;
  /** The names and types of `--columns`; empty for none. */
  readonly listedColumns: string;
  /** The value of `samsa.table.definition`, if there is one. */
  readonly definition?: string;
}

const nameKey = "samsa.table.name";
const latestKey = "samsa.table.latest";
const columnsKey = "samsa.table.columns";
/** For clusters whose controllers are Apache Kafka's, which refuse the other key. */
const topicsKey = "samsa.tables.topics";
const retentionHolder = "table";

type NamedTable = Pick<RegisteredTableTopic, "name" | "isLatest" | "listedColumns" | "definition">;

/** Whether a topic with these settings is a table, for a node with this configuration. */
export function isTableTopic(
  topic: string,
  overrides: ReadonlyMap<string, string>,
  { properties }: Pick<NodeConfig, "properties">,
): boolean {
  return Boolean(overrides.get(nameKey)) || listedTopics(properties).includes(topic);
}

function listedTopics(properties: NodeConfig["properties"]): string[] {
  return (properties.get(topicsKey) ?? "").split(",").flatMap((topic) => topic.trim() || []);
}

export class TableTopicRegistry {
  readonly #nodeId: number;
  readonly #partitions: HostedPartitions;
  readonly #listed: readonly string[];
  readonly #followers: ((tables: readonly RegisteredTableTopic[]) => void)[] = [];
  #image: MetadataImage = emptyMetadataImage;
  #tables: readonly RegisteredTableTopic[] = [];
  /** The tables' names by topic, for the configurations that they are from. */
  #names: { readonly of: ConfigurationsImage; readonly byTopic: ReadonlyMap<string, NamedTable> };
  /** The offsets below which the tables have all records, by topic id and partition. */
  readonly #written = new Map<string, ReadonlyMap<number, number>>();

  constructor({ nodeId, properties }: Pick<NodeConfig, "nodeId" | "properties">, partitions: HostedPartitions) {
    this.#nodeId = nodeId;
    this.#partitions = partitions;
    this.#listed = listedTopics(properties);
    this.#names = { of: emptyMetadataImage.configurations, byTopic: this.#namesIn(emptyMetadataImage.configurations) };
  }

  /** Calls back at once, and after each change. */
  follow(changed: (tables: readonly RegisteredTableTopic[]) => void): void {
    this.#followers.push(changed);
    this.#check();
    this.#hold();
    changed(this.#tables);
  }

  /** Called for each image that has become visible. */
  update(image: MetadataImage): void {
    this.#image = image;
    const before = this.#tables;
    this.#check();
    const names = new Map(this.#tables.map(({ topicId, name }) => [topicId, name]));
    for (const { topic, topicId, name } of before) {
      // Another name means another table, which may lack the records of this one.
      if (names.get(topicId) !== name) this.#written.delete(topicId);
      if (names.has(topicId)) continue;
      for (const { log } of this.#partitions.ofTopic(topic)) log.holdRetention(retentionHolder, undefined);
    }
    this.#hold();
    if (!isSame(before, this.#tables)) for (const changed of this.#followers) changed(this.#tables);
  }

  /** The table of the topic has all records below these offsets, by partition. */
  written(topicId: string, offsets: ReadonlyMap<number, number>): void {
    this.#written.set(topicId, offsets);
    this.#hold();
  }

  #check(): void {
    const { configurations } = this.#image;
    if (this.#names.of !== configurations) this.#names = { of: configurations, byTopic: this.#namesIn(configurations) };
    this.#tables = this.#tablesIn(this.#image);
  }

  #namesIn(configurations: ConfigurationsImage): ReadonlyMap<string, NamedTable> {
    const names = new Map(this.#listed.map((topic) => [topic, { name: topic, isLatest: false, listedColumns: "" }]));
    for (const { resourceType, resourceName, properties } of configurations.resources()) {
      const name = resourceType === configResourceType.topic ? properties.get(nameKey) : undefined;
      if (!name) continue;
      const listedColumns = properties.get(columnsKey) ?? "";
      const definition = properties.get("samsa.table.definition");
      names.set(resourceName, {
        name,
        isLatest: properties.get(latestKey) === "true",
        listedColumns,
        ...(definition && { definition }),
      });
    }
    return names;
  }

  #tablesIn({ topics }: MetadataImage): readonly RegisteredTableTopic[] {
    return Array.from(this.#names.byTopic).flatMap(([topic, named]) => {
      const found = topics.topic(topic);
      if (found === undefined) return [];
      const isLed = found.partitions.get(0)?.leader === this.#nodeId || this.#listed.includes(topic);
      return [{ topic, topicId: found.id, isLed, ...named }];
    });
  }

  #hold(): void {
    for (const { topic, topicId } of this.#tables) {
      const offsets = this.#written.get(topicId);
      for (const { index, log } of this.#partitions.ofTopic(topic))
        log.holdRetention(retentionHolder, offsets?.get(index) ?? 0);
    }
  }
}

function isSame(one: readonly RegisteredTableTopic[], other: readonly RegisteredTableTopic[]): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}
