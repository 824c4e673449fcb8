/** Added partitions take over keys. A sink that begins one before it has the older records of the others reorders rows. */
import { formatTopicPartition } from "@samsa/client/internals";
import { createProblem } from "@samsa/health/problems";
import type { PartitionOffset, SinkPartition } from "../connector/index.ts";
import { fetchGroupOffsets } from "../connector/topics/group-offsets.ts";
import { noteKeys, type SinkStateStorage } from "../storage/notes.ts";
import type { TaskContext } from "../tasks/task-context.ts";

/** An offline partition must not stop the others. */
const brokerTimeoutMs = 5000;

export class AddedPartitionChecker {
  readonly #context: TaskContext;
  readonly #group: string;
  readonly #storage: SinkStateStorage;
  /** For added partitions, how many the topic had before. */
  readonly #unchecked = new Map<string, number>();
  /** The offsets after the written batches, which may not be committed yet. */
  readonly #positions = new Map<string, number>();

  /** `storage` is shared by all sinks, since one that reads the topic again has the same problem. */
  constructor(context: TaskContext, group: string, storage: SinkStateStorage) {
    this.#context = context;
    this.#group = group;
    this.#storage = storage;
  }

  onAssigned(partitions: readonly SinkPartition[]): void {
    for (const [topic, own] of Map.groupBy(partitions, (each) => each.topic)) {
      const described = this.#context.kafka.cluster.metadata.topics.get(topic);
      if (described === undefined) continue;
      const topicId = own[0]?.topicId ?? "";
      const key = noteKeys.partitionCounts(topic);
      const note = this.#storage.offsetOf(key);
      const counts = note?.topicId === topicId ? String(note.counts).split(",").map(Number) : [];
      if (described.partitions.length > (counts.at(-1) ?? 0))
        this.#storage.store(key, { topicId, counts: [...counts, described.partitions.length].join() });
      for (const each of own) {
        this.#positions.delete(formatTopicPartition(each));
        this.#unchecked.set(formatTopicPartition(each), counts.findLast((count) => count <= each.partition) ?? 0);
      }
    }
  }

  /** Takes the last record of a batch that is about to be written. */
  async beforeBatch({ topic, partition, offset }: Omit<PartitionOffset, "topicId">, hasKeys: boolean): Promise<void> {
    const name = formatTopicPartition({ topic, partition });
    this.#positions.set(name, offset + 1);
    const count = this.#unchecked.get(name) ?? 0;
    if (count === 0 || !hasKeys) return;
    if (await this.#hasOlderRecords(topic, partition, count))
      this.#context.problems.raise(
        createProblem(
          "records-reordered",
          topic,
          `Partitions were added to ${topic}, and the sink reads them before it has written the older records of the others. So rows whose keys have moved may have earlier values, or exist although they were deleted. When the sink has no lag, send these rows and deletions again from their source.`,
        ),
      );
    this.#unchecked.delete(name);
  }

  /** Whether the first `count` partitions have unwritten records from before the first one of the added partition. */
  async #hasOlderRecords(topic: string, added: number, count: number): Promise<boolean> {
    const { kafka } = this.#context;
    const { records } = kafka.admin({ brokerTimeoutMs });
    const [first] = await records.offsets([{ topic, partition: added }], 0);
    if (first?.timestamp === undefined || first.timestamp < 0) return false;
    const earlier = Array.from({ length: count }, (_, partition) => ({ topic, partition }));
    const [committed, starts, ends, newer] = await Promise.all([
      fetchGroupOffsets(kafka, this.#group, earlier),
      records.offsets(earlier, "earliest"),
      records.offsets(earlier, "latest"),
      records.offsets(earlier, first.timestamp),
    ]);
    return earlier.some((each) => {
      const offsetIn = (list: readonly { readonly partition: number; readonly offset?: number | undefined }[]) =>
        list.find(({ partition }) => partition === each.partition)?.offset ?? -1;
      const position = this.#positions.get(formatTopicPartition(each)) ?? 0;
      return Math.max(position, offsetIn(committed), offsetIn(starts)) < offsetIn(offsetIn(newer) < 0 ? ends : newer);
    });
  }
}
