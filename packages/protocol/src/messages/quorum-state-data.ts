// Generated from facts/raft-state.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Int64 } from "../int64.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

export interface QuorumStateData {
  /** Up to version 0. */
  clusterId: string;
  leaderId: number;
  leaderEpoch: number;
  votedId: number;
  /** From version 1 on. */
  votedDirectoryId: string;
  /** Up to version 0. */
  appliedOffset: Int64;
  /** Up to version 0. */
  currentVoters: QuorumStateDataVoter[] | null;
}

export interface QuorumStateDataVoter {
  /** Up to version 0. */
  voterId: number;
}

export const quorumStateData: MessageCodec<QuorumStateData> = messageCodec({
  name: "QuorumStateData",
  apiKey: -1,
  type: "data",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readQuorumStateData,
  write: writeQuorumStateData,
});

function readQuorumStateData(reader: Reader, version: number): QuorumStateData {
  const clusterId = version >= 1 ? "" : reader.compactString("clusterId");
  const leaderId = reader.int32("leaderId");
  const leaderEpoch = reader.int32("leaderEpoch");
  const votedId = reader.int32("votedId");
  const votedDirectoryId = version >= 1 ? reader.uuid("votedDirectoryId") : zeroUuid;
  const appliedOffset = version >= 1 ? 0 : reader.int64("appliedOffset");
  const currentVotersLength = version >= 1 ? 0 : reader.compactNullableArrayLength(5, "currentVoters");
  const currentVoters =
    currentVotersLength < 0 ? null
    : readElements(reader, version, currentVotersLength, readVoter, "currentVoters");
  reader.skipTaggedFields();
  return {
    clusterId,
    leaderId,
    leaderEpoch,
    votedId,
    votedDirectoryId,
    appliedOffset,
    currentVoters,
  };
}

function readVoter(reader: Reader, _version: number): QuorumStateDataVoter {
  const voterId = reader.int32("voterId");
  reader.skipTaggedFields();
  return {
    voterId,
  };
}

function writeQuorumStateData(writer: Writer, version: number, message: Encodable<QuorumStateData>): void {
  const clusterId = message.clusterId ?? "";
  if (version >= 1) {
    if (clusterId !== "") throw fieldNotInVersionError("clusterId", version);
  } else {
    writer.compactString(clusterId, "clusterId");
  }
  const leaderId = message.leaderId ?? -1;
  writer.int32(leaderId, "leaderId");
  const leaderEpoch = message.leaderEpoch ?? -1;
  writer.int32(leaderEpoch, "leaderEpoch");
  const votedId = message.votedId ?? -1;
  writer.int32(votedId, "votedId");
  const votedDirectoryId = message.votedDirectoryId ?? zeroUuid;
  if (version >= 1) writer.uuid(votedDirectoryId, "votedDirectoryId");
  else if (votedDirectoryId !== zeroUuid) throw fieldNotInVersionError("votedDirectoryId", version);
  const appliedOffset = message.appliedOffset ?? 0;
  if (version >= 1) {
    if (appliedOffset != 0) throw fieldNotInVersionError("appliedOffset", version);
  } else {
    writer.int64(appliedOffset, "appliedOffset");
  }
  const currentVoters = message.currentVoters === undefined ? [] : message.currentVoters;
  if (version >= 1) {
    if ((currentVoters === null || currentVoters.length !== 0)) throw fieldNotInVersionError("currentVoters", version);
  } else {
    if (currentVoters === null) writer.compactArrayLength(-1);
    else {
      writer.compactArrayLength(currentVoters.length);
      writeElements(writer, version, currentVoters, writeVoter, "currentVoters");
    }
  }
  writer.uvarint(0);
}

function writeVoter(writer: Writer, _version: number, message: Encodable<QuorumStateDataVoter>): void {
  const voterId = message.voterId ?? 0;
  writer.int32(voterId, "voterId");
  writer.uvarint(0);
}
