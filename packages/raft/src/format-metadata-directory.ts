/**
 * Writes the files that consensus needs in a new metadata directory, next to `meta.properties`: the bootstrap records,
 * and with `--standalone` or `--initial-controllers` the snapshot `0-0` with the voters of a quorum with kraft.version
 * 1 (KIP-853).
 */
import type { World } from "@samsa/env";
import { writeBootstrapCheckpoint } from "./bootstrap-checkpoint.ts";
import { kraftVersionMax, localVoter } from "./core/voter-set.ts";
import { withErrorLocation } from "./metadata-file-error.ts";
import type { Endpoint } from "./raft-client.ts";
import type { RecordSerde } from "./serde.ts";
import { decodeSnapshot, encodeSnapshot } from "./snapshot-format.ts";
import { snapshotFileName } from "./snapshot-name.ts";
import { writeSnapshotFile } from "./snapshot-store.ts";

/** The snapshot has only control records. */
const noRecords: RecordSerde<Buffer> = { encode: (record) => record, decode: (value) => value };

export interface InitialVoter {
  readonly nodeId: number;
  /** `directory.id` of the metadata directory's `meta.properties`. */
  readonly directoryId: string;
  /** The controller listeners. */
  readonly endpoints: readonly Endpoint[];
}

export async function formatMetadataDirectory<T>(
  world: World,
  options: {
    readonly metadataDirectory: string;
    readonly bootstrapRecords: readonly T[];
    readonly serde: RecordSerde<T>;
    /** Undefined if the voters come from the configuration. */
    readonly standalone: InitialVoter | undefined;
  },
): Promise<void> {
  const { metadataDirectory, bootstrapRecords, serde, standalone } = options;
  await writeBootstrapCheckpoint(world, metadataDirectory, bootstrapRecords, serde);
  if (standalone !== undefined) await writeInitialVoters(world, metadataDirectory, [standalone]);
}

/** Every initial controller must write the same voters. */
export async function writeInitialVoters(
  world: World,
  metadataDirectory: string,
  initialVoters: readonly InitialVoter[],
): Promise<void> {
  const directory = `${metadataDirectory}/__cluster_metadata-0`;
  await world.files.makeDirectory(directory);
  const now = () => world.clock.nowMs();
  const voters = initialVoters.map(({ nodeId, directoryId, endpoints }) => localVoter(nodeId, directoryId, endpoints));
  const head = { epoch: 0, lastContainedLogTimestampMs: now(), kraftVersion: kraftVersionMax, voters };
  await writeSnapshotFile(world.files, directory, { offset: 0, epoch: 0 }, encodeSnapshot(head, [], noRecords, now));
}

/** Whether the directory has one initial voter and has never been in an election: its node would found a quorum. */
export async function isFormattedAsOnlyVoter(world: World, metadataDirectory: string): Promise<boolean> {
  const election = await world.files.status(`${metadataDirectory}/__cluster_metadata-0/quorum-state`);
  return election === undefined && (await hasOneInitialVoter(world, metadataDirectory));
}

/** Whether the directory was formatted with `--standalone`. False once retention has deleted its first snapshot. */
export async function hasOneInitialVoter({ files }: World, metadataDirectory: string): Promise<boolean> {
  const path = `${metadataDirectory}/__cluster_metadata-0/${snapshotFileName({ offset: 0, epoch: 0 })}`;
  if ((await files.status(path)) === undefined) return false;
  const bytes = await files.readWhole(path);
  const { controlRecords } = withErrorLocation(path, () => decodeSnapshot(bytes, noRecords));
  return controlRecords.some((record) => record.type === "voters" && record.voters.length === 1);
}
