/**
 * The file `quorum-state`: a replica's persistent election state. It is Kafka's JSON: `data_version` 0 with
 * kraft.version 0 (QuorumStateData: no directory ids, but the configured voters, for information only) and 1 with
 * kraft.version 1.
 *
 * Invariant: the file is durable before the replica acts on the new state.
 */
import type { FileSystem } from "@samsa/env";
import { zeroUuid } from "@samsa/protocol";
import type { ReplicaKey } from "./voter-set.ts";

export interface ElectionState {
  readonly epoch: number;
  /** -1 if unknown. */
  readonly leaderId: number;
  /** The replica that this one voted for in `epoch`. A leader's vote for itself is not stored, as in Kafka. */
  readonly votedKey: ReplicaKey | undefined;
}

function pathOf(directory: string): string {
  return `${directory}/quorum-state`;
}

/** Returns undefined if the file does not exist. Throws `InvalidQuorumStateError`. */
export async function readElectionState(files: FileSystem, directory: string): Promise<ElectionState | undefined> {
  if ((await files.status(pathOf(directory))) === undefined) return undefined;
  return decodeElectionState((await files.readWhole(pathOf(directory))).toString("utf8"));
}

export async function writeElectionState(
  files: FileSystem,
  directory: string,
  content: { election: ElectionState; dataVersion: 0 | 1; voterIds: readonly number[] },
): Promise<void> {
  const { election, dataVersion, voterIds } = content;
  await files.replace(pathOf(directory), encodeElectionState(election, dataVersion, voterIds));
}

/** Returns exactly the bytes that Kafka writes. `voterIds` are stored in version 0 only. */
export function encodeElectionState(election: ElectionState, dataVersion: 0 | 1, voterIds: readonly number[]): string {
  const votedId = election.votedKey?.id ?? -1;
  if (dataVersion === 0) {
    return JSON.stringify({
      clusterId: "",
      leaderId: election.leaderId,
      leaderEpoch: election.epoch,
      votedId,
      appliedOffset: 0,
      currentVoters: voterIds.map((voterId) => ({ voterId })),
      data_version: 0,
    });
  }
  return JSON.stringify({
    leaderId: election.leaderId,
    leaderEpoch: election.epoch,
    votedId,
    votedDirectoryId: election.votedKey?.directoryId ?? zeroUuid,
    data_version: 1,
  });
}

/** Throws `InvalidQuorumStateError` unless `text` is valid and of a known version. */
export function decodeElectionState(text: string): ElectionState {
  const fields = parseObject(text);
  const dataVersion = fields.data_version;
  if (dataVersion !== 0 && dataVersion !== 1) throw new InvalidQuorumStateError(`data_version is ${dataVersion}`);
  const votedId = int32(fields, "votedId");
  const directoryId = dataVersion === 1 ? fields.votedDirectoryId : zeroUuid;
  if (typeof directoryId !== "string") throw new InvalidQuorumStateError("votedDirectoryId is missing");
  return {
    epoch: int32(fields, "leaderEpoch"),
    leaderId: int32(fields, "leaderId"),
    votedKey: votedId === -1 ? undefined : { id: votedId, directoryId },
  };
}

type Fields = Record<string, unknown> & { readonly data_version?: unknown; readonly votedDirectoryId?: unknown };

function parseObject(text: string): Fields {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw new InvalidQuorumStateError("the content is not JSON", { cause });
  }
  if (typeof parsed !== "object" || parsed === null)
    throw new InvalidQuorumStateError("the content is not a JSON object");
  return parsed as Fields;
}

function int32(fields: Fields, name: string): number {
  const value = fields[name];
  if (typeof value !== "number" || (value | 0) !== value || value < -1) {
    throw new InvalidQuorumStateError(`${name} is ${JSON.stringify(value)}`);
  }
  return value;
}

/** The file exists but is invalid. Without it, the replica could vote twice in one epoch. */
export class InvalidQuorumStateError extends Error {
  override readonly name = "InvalidQuorumStateError";
  constructor(reason: string, options?: ErrorOptions) {
    super(`quorum-state is invalid: ${reason}`, options);
  }
}
