/** The two logs of chapter 8: a diary with retention by size, and a compacted log of moves. */
import { simulatedHostName } from "@samsa/broker/simulated";
import { text } from "@samsa/client";
import { decodeRecordSnapshots } from "../decode-record-snapshots.ts";
import type { SimulationEnvironment } from "../stage.ts";

export const retentionExampleTopic = "diary";
export const compactionExampleTopic = "homes";
export const hiddenProducerHostName = "calendar";
/** Enough for three short entries, each in a batch of its own. */
const segmentBytes = 240;
const retentionBytes = 500;
export const retentionCheckIntervalMs = 200;
const moves = [
  ["Grete", "Prague"],
  ["Franz", "Berlin"],
  ["Grete", "Vienna"],
  ["Franz", "Prague"],
  ["Grete", "Berlin"],
  ["Felice", "Berlin"],
  // The active segment is not compacted, so its entries do not replace older ones yet.
  ["Gregor", "Prague"],
] as const;

export interface Base64SegmentFile {
  readonly name: string;
  readonly base64: string;
}

export class LogRetentionScenario {
  /** The next offset of the slow consumer; undefined before it has read anything. */
  next: number | undefined;
  readonly #stage: SimulationEnvironment;
  readonly #writer;
  readonly #unseenWriter;
  #days = 0;

  constructor(stage: SimulationEnvironment) {
    this.#stage = stage;
    this.#writer = stage.client("you").producer();
    this.#unseenWriter = stage.client(hiddenProducerHostName).producer();
  }

  async begin(): Promise<void> {
    const small = { "internal.segment.bytes": String(segmentBytes) };
    await this.#stage
      .client("you")
      .admin()
      .topics.create([
        {
          name: retentionExampleTopic,
          partitions: 1,
          configs: { ...small, "retention.bytes": String(retentionBytes) },
        },
        { name: compactionExampleTopic, partitions: 1, configs: { ...small, "min.cleanable.dirty.ratio": "0.01" } },
      ]);
    for (const [key, home] of moves) await this.#writer.send(compactionExampleTopic, { key, value: `${key}: ${home}` });
    await this.write(2);
  }

  /** Resolves after the broker's next retention check. */
  async write(days: number, writer = this.#writer): Promise<void> {
    for (let day = 0; day < days; day++) await writer.send(retentionExampleTopic, { value: `day ${++this.#days}` });
    await this.#stage.sleep(2 * retentionCheckIntervalMs);
  }

  /** Writes from a host that is not drawn, so that many entries do not take long to watch. */
  writeUnseen(days: number): Promise<void> {
    return this.write(days, this.#unseenWriter);
  }

  get start(): number {
    return this.#view(retentionExampleTopic)?.logStartOffset ?? 0;
  }

  /** Whether the first entry that is left is the first one of a file. */
  get isAtFileStart(): boolean {
    return this.files(retentionExampleTopic).some(({ name }) => Number(name.replace(".log", "")) === this.start);
  }

  #view(topic: string) {
    return this.#stage.cluster.inspect(1)?.partitions.find((each) => each.topic === topic);
  }

  /** The consumer reads one entry, remembers its offset, and disconnects. */
  async readOne(): Promise<number> {
    const reader = this.#stage.client("reader");
    const group = {
      group: "visitor",
      topics: retentionExampleTopic,
      from: "earliest",
      value: text,
      protocol: "consumer",
    } as const;
    let offset = 0;
    const consumer = reader.consumer({ ...group, autoCommit: false });
    for await (const record of consumer) {
      offset = record.offset;
      this.next = offset + 1;
      await consumer.commit(record);
      break;
    }
    await reader.close();
    return offset;
  }

  /** Enables compaction, and resolves when only the last entry of each key is left. */
  async compact(): Promise<void> {
    const change = { type: "topic", name: compactionExampleTopic, set: { "cleanup.policy": "compact" } } as const;
    await this.#stage.client("you").admin().configs.alter([change]);
    const people = new Set(moves.map(([person]) => person)).size;
    await this.#stage.until(() => {
      const files = this.files(compactionExampleTopic).map(({ base64 }) => Buffer.from(base64, "base64"));
      return files.flatMap((bytes) => decodeRecordSnapshots(bytes)).length === people;
    });
  }

  /** The log's files on the broker's disk. */
  files(topic: string): Base64SegmentFile[] {
    const disk = this.#stage.simulation.files(simulatedHostName(1));
    const directory = `/data/${topic}-0`;
    return disk.list(directory).flatMap((name) => {
      const bytes = name.endsWith(".log") ? disk.content(`${directory}/${name}`) : undefined;
      return bytes === undefined ? [] : [{ name, base64: bytes.toString("base64") }];
    });
  }
}
