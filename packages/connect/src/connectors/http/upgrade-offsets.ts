/**
 * The offsets from which a connector of the first release adds fingerprints to its idempotency keys. It may have sent the
 * earlier records without them.
 *
 * Invariant: an offset is used only when Kafka has stored it, so a repeated request has the same key.
 */
import type { SettingDefinitions, SinkContext, SinkPartition } from "../../connector/index.ts";
import type { ReadAheadContext } from "../../connector/read-ahead.ts";

type Context = Pick<SinkContext<SettingDefinitions>, "kafka" | "sleep"> & Pick<ReadAheadContext, "notes">;

const pollMs = 50;
const pollsMax = 1200;

const noteKeyOf = ({ topic, partition }: SinkPartition) => ({ samsa: "fingerprints", topic, partition });

export class UpgradeOffsets {
  readonly #context: Context;
  /** The partitions whose offsets this task has begun to store. */
  readonly #proposed = new Set<string>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Begins to store the end offset of each partition that has no offset yet. */
  async propose(partitions: readonly SinkPartition[]): Promise<void> {
    const { kafka, notes } = this.#context;
    for (const each of partitions) {
      const { topic, partition, topicId } = each;
      if (notes.offsetOf(noteKeyOf(each)) !== undefined || this.#proposed.has(`${topic}-${partition}`)) continue;
      const [end] = await kafka.admin().records.offsets([each], "latest", { isolation: "read_uncommitted" });
      if (end === undefined || end.error !== undefined) continue;
      this.#proposed.add(`${topic}-${partition}`);
      notes.store(noteKeyOf(each), { topicId, offset: end.offset });
    }
  }

  async offsetOf(partition: SinkPartition): Promise<number> {
    const { notes, sleep } = this.#context;
    for (let polls = 0; polls < pollsMax; polls++) {
      const note = notes.offsetOf(noteKeyOf(partition));
      // A topic with another id was created after the upgrade.
      if (note !== undefined) return note.topicId === partition.topicId ? Number(note.offset) : 0;
      await this.propose([partition]);
      await sleep(pollMs);
    }
    throw new Error(
      `The sink's state for ${partition.topic} is not stored yet. An open transaction of a source connector can delay that.`,
    );
  }
}
