// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";
import { zeroUuid } from "../uuid.ts";

export interface LeaderChangeMessage {
  version: number;
  leaderId: number;
  voters: LeaderChangeMessageVoter[];
  grantingVoters: LeaderChangeMessageVoter[];
}

export interface LeaderChangeMessageVoter {
  voterId: number;
  /** From version 1 on. */
  voterDirectoryId: string;
}

export const leaderChangeMessage: MessageCodec<LeaderChangeMessage> = messageCodec({
  name: "LeaderChangeMessage",
  apiKey: -1,
  type: "data",
  lowestVersion: 0,
  highestVersion: 1,
  flexibleFrom: 0,
  read: readLeaderChangeMessage,
  write: writeLeaderChangeMessage,
});

function readLeaderChangeMessage(reader: Reader, version: number): LeaderChangeMessage {
  const versionField = reader.int16("version");
  const leaderId = reader.int32("leaderId");
  const votersLength = version >= 1 ? reader.compactArrayLength(21, "voters") : reader.compactArrayLength(5, "voters");
  const voters = readElements(reader, version, votersLength, readVoter, "voters");
  const grantingVotersLength =
    version >= 1 ? reader.compactArrayLength(21, "grantingVoters")
    : reader.compactArrayLength(5, "grantingVoters");
  const grantingVoters = readElements(reader, version, grantingVotersLength, readVoter, "grantingVoters");
  reader.skipTaggedFields();
  return {
    version: versionField,
    leaderId,
    voters,
    grantingVoters,
  };
}

function readVoter(reader: Reader, version: number): LeaderChangeMessageVoter {
  const voterId = reader.int32("voterId");
  const voterDirectoryId = version >= 1 ? reader.uuid("voterDirectoryId") : zeroUuid;
  reader.skipTaggedFields();
  return {
    voterId,
    voterDirectoryId,
  };
}

function writeLeaderChangeMessage(writer: Writer, version: number, message: Encodable<LeaderChangeMessage>): void {
  const versionField = message.version ?? 0;
  writer.int16(versionField, "version");
  const leaderId = message.leaderId ?? 0;
  writer.int32(leaderId, "leaderId");
  const voters = message.voters ?? [];
  writer.compactArrayLength(voters.length);
  writeElements(writer, version, voters, writeVoter, "voters");
  const grantingVoters = message.grantingVoters ?? [];
  writer.compactArrayLength(grantingVoters.length);
  writeElements(writer, version, grantingVoters, writeVoter, "grantingVoters");
  writer.uvarint(0);
}

function writeVoter(writer: Writer, version: number, message: Encodable<LeaderChangeMessageVoter>): void {
  const voterId = message.voterId ?? 0;
  writer.int32(voterId, "voterId");
  const voterDirectoryId = message.voterDirectoryId ?? zeroUuid;
  if (version >= 1) writer.uuid(voterDirectoryId, "voterDirectoryId");
  else if (voterDirectoryId !== zeroUuid) throw fieldNotInVersionError("voterDirectoryId", version);
  writer.uvarint(0);
}
