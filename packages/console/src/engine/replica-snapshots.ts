/** The nodes and their replicas, from the nodes' state and the files on their disks. */
import { type SimulatedCluster, simulatedHostName } from "@samsa/broker/simulated";
import { decodeRecordSnapshots } from "./decode-record-snapshots.ts";
import type { NodeSnapshot, RecordSnapshot, ReplicaSnapshot } from "./frame.ts";

type Position = Omit<ReplicaSnapshot, "records" | "segments">;
type Content = Pick<ReplicaSnapshot, "records" | "segments">;

const logFile = /^(\d{20})\.log$/;

const isInternal = (topic: string): boolean => topic.startsWith("__");

export class ReplicaSnapshots {
  readonly #cluster: SimulatedCluster;
  /** The replicas of each node when it was last running. */
  readonly #positions = new Map<number, readonly Position[]>();
  /** The decoded records of each file, with the bytes that they were decoded from. */
  readonly #read = new Map<string, { readonly bytes: Buffer; readonly records: readonly RecordSnapshot[] }>();

  constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
  }

  nodes(): NodeSnapshot[] {
    return this.#cluster.ids.map((id) => {
      const view = this.#cluster.inspect(id);
      return { id, isRunning: view !== undefined, isController: view?.controllerId === id };
    });
  }

  all(): ReplicaSnapshot[] {
    return this.#cluster.brokerIds.flatMap((node) => {
      const partitions = this.#cluster.inspect(node)?.partitions.filter(({ topic }) => !isInternal(topic));
      const running = partitions?.map(
        ({ topic, partition, isLeader, leaderEpoch, logStartOffset, highWatermark, logEndOffset }): Position => ({
          node,
          topic,
          partition,
          isLeader,
          leaderEpoch,
          logStartOffset,
          highWatermark,
          logEndOffset,
        }),
      );
      if (running !== undefined) this.#positions.set(node, running);
      const positions = running ?? this.#positions.get(node)?.map((each) => ({ ...each, isLeader: false })) ?? [];
      return positions.map((position) => ({ ...position, ...this.#content(position) }));
    });
  }

  #content({ node, topic, partition }: Position): Content {
    const disk = this.#cluster.simulation.files(simulatedHostName(node));
    const directory = `/data/${topic}-${partition}`;
    const parts = disk.list(directory).flatMap((name) => {
      const [, baseOffset] = logFile.exec(name) ?? [];
      const bytes = disk.content(`${directory}/${name}`);
      if (baseOffset === undefined || bytes === undefined) return [];
      const segment = { baseOffset: Number(baseOffset), sizeInBytes: bytes.length };
      return [{ segment, records: this.#records(`${node} ${directory}/${name}`, bytes) }];
    });
    return { segments: parts.map(({ segment }) => segment), records: parts.flatMap(({ records }) => records) };
  }

  #records(file: string, bytes: Buffer): readonly RecordSnapshot[] {
    const known = this.#read.get(file);
    if (known?.bytes.equals(bytes)) return known.records;
    const records = decodeRecordSnapshots(bytes);
    this.#read.set(file, { bytes, records });
    return records;
  }
}
