// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

const emptyBuffer = Buffer.alloc(0);

export interface SyncGroupRequest {
  groupId: string;
  generationId: number;
  memberId: string;
  /** From version 3 on. */
  groupInstanceId: string | null;
  /** From version 5 on. */
  protocolType: string | null;
  /** From version 5 on. */
  protocolName: string | null;
  assignments: SyncGroupRequestAssignment[];
}

export interface SyncGroupRequestAssignment {
  memberId: string;
  assignment: Buffer;
}

export const syncGroupRequest: MessageCodec<SyncGroupRequest> = messageCodec({
  name: "SyncGroupRequest",
  apiKey: 14,
  type: "request",
  lowestVersion: 0,
  highestVersion: 5,
  flexibleFrom: 4,
  read: readSyncGroupRequest,
  write: writeSyncGroupRequest,
});

function readSyncGroupRequest(reader: Reader, version: number): SyncGroupRequest {
  const groupId = version >= 4 ? reader.compactString("groupId") : reader.string("groupId");
  const generationId = reader.int32("generationId");
  const memberId = version >= 4 ? reader.compactString("memberId") : reader.string("memberId");
  const groupInstanceId =
    version >= 4 ? reader.compactNullableString("groupInstanceId")
    : version >= 3 ? reader.nullableString("groupInstanceId")
    : null;
  const protocolType = version >= 5 ? reader.compactNullableString("protocolType") : null;
  const protocolName = version >= 5 ? reader.compactNullableString("protocolName") : null;
  const assignmentsLength =
    version >= 4 ? reader.compactArrayLength(3, "assignments")
    : reader.arrayLength(6, "assignments");
  const assignments = readElements(reader, version, assignmentsLength, readSyncGroupRequestAssignment, "assignments");
  if (version >= 4) reader.skipTaggedFields();
  return {
    groupId,
    generationId,
    memberId,
    groupInstanceId,
    protocolType,
    protocolName,
    assignments,
  };
}

function readSyncGroupRequestAssignment(reader: Reader, version: number): SyncGroupRequestAssignment {
  const memberId = version >= 4 ? reader.compactString("memberId") : reader.string("memberId");
  const assignment = version >= 4 ? reader.compactBytes("assignment") : reader.bytes("assignment");
  if (version >= 4) reader.skipTaggedFields();
  return {
    memberId,
    assignment,
  };
}

function writeSyncGroupRequest(writer: Writer, version: number, message: Encodable<SyncGroupRequest>): void {
  const groupId = message.groupId ?? "";
  if (version >= 4) writer.compactString(groupId, "groupId");
  else writer.string(groupId, "groupId");
  const generationId = message.generationId ?? 0;
  writer.int32(generationId, "generationId");
  const memberId = message.memberId ?? "";
  if (version >= 4) writer.compactString(memberId, "memberId");
  else writer.string(memberId, "memberId");
  const groupInstanceId = message.groupInstanceId ?? null;
  if (version >= 4) {
    writer.compactNullableString(groupInstanceId, "groupInstanceId");
  } else if ((version >= 3 && version <= 3)) {
    writer.nullableString(groupInstanceId, "groupInstanceId");
  } else {
    if (groupInstanceId !== null) throw fieldNotInVersionError("groupInstanceId", version);
  }
  const protocolType = message.protocolType ?? null;
  if (version >= 5) writer.compactNullableString(protocolType, "protocolType");
  const protocolName = message.protocolName ?? null;
  if (version >= 5) writer.compactNullableString(protocolName, "protocolName");
  const assignments = message.assignments ?? [];
  if (version >= 4) {
    writer.compactArrayLength(assignments.length);
    writeElements(writer, version, assignments, writeSyncGroupRequestAssignment, "assignments");
  } else {
    writer.arrayLength(assignments.length);
    writeElements(writer, version, assignments, writeSyncGroupRequestAssignment, "assignments");
  }
  if (version >= 4) writer.uvarint(0);
}

function writeSyncGroupRequestAssignment(
  writer: Writer,
  version: number,
  message: Encodable<SyncGroupRequestAssignment>,
): void {
  const memberId = message.memberId ?? "";
  if (version >= 4) writer.compactString(memberId, "memberId");
  else writer.string(memberId, "memberId");
  const assignment = message.assignment ?? emptyBuffer;
  if (version >= 4) writer.compactBytes(assignment, "assignment");
  else writer.bytes(assignment, "assignment");
  if (version >= 4) writer.uvarint(0);
}
