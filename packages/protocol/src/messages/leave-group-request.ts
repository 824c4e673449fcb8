// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface LeaveGroupRequest {
  groupId: string;
  /** Up to version 2. */
  memberId: string;
  /** From version 3 on. */
  members: LeaveGroupRequestMemberIdentity[];
}

export interface LeaveGroupRequestMemberIdentity {
  /** From version 3 on. */
  memberId: string;
  /** From version 3 on. */
  groupInstanceId: string | null;
  /** From version 5 on. */
  reason: string | null;
}

export const leaveGroupRequest: MessageCodec<LeaveGroupRequest> = messageCodec({
  name: "LeaveGroupRequest",
  apiKey: 13,
  type: "request",
  lowestVersion: 0,
  highestVersion: 5,
  flexibleFrom: 4,
  read: readLeaveGroupRequest,
  write: writeLeaveGroupRequest,
});

function readLeaveGroupRequest(reader: Reader, version: number): LeaveGroupRequest {
  const groupId = version >= 4 ? reader.compactString("groupId") : reader.string("groupId");
  const memberId = version >= 3 ? "" : reader.string("memberId");
  const membersLength =
    version >= 5 ? reader.compactArrayLength(4, "members")
    : version >= 4 ? reader.compactArrayLength(3, "members")
    : version >= 3 ? reader.arrayLength(4, "members")
    : 0;
  const members = readElements(reader, version, membersLength, readMemberIdentity, "members");
  if (version >= 4) reader.skipTaggedFields();
  return {
    groupId,
    memberId,
    members,
  };
}

function readMemberIdentity(reader: Reader, version: number): LeaveGroupRequestMemberIdentity {
  const memberId = version >= 4 ? reader.compactString("memberId") : reader.string("memberId");
  const groupInstanceId =
    version >= 4 ? reader.compactNullableString("groupInstanceId")
    : reader.nullableString("groupInstanceId");
  const reason = version >= 5 ? reader.compactNullableString("reason") : null;
  if (version >= 4) reader.skipTaggedFields();
  return {
    memberId,
    groupInstanceId,
    reason,
  };
}

function writeLeaveGroupRequest(writer: Writer, version: number, message: Encodable<LeaveGroupRequest>): void {
  const groupId = message.groupId ?? "";
  if (version >= 4) writer.compactString(groupId, "groupId");
  else writer.string(groupId, "groupId");
  const memberId = message.memberId ?? "";
  if (version >= 3) {
    if (memberId !== "") throw fieldNotInVersionError("memberId", version);
  } else {
    writer.string(memberId, "memberId");
  }
  const members = message.members ?? [];
  if (version >= 4) {
    writer.compactArrayLength(members.length);
    writeElements(writer, version, members, writeMemberIdentity, "members");
  } else if ((version >= 3 && version <= 3)) {
    writer.arrayLength(members.length);
    writeElements(writer, version, members, writeMemberIdentity, "members");
  } else {
    if (members.length !== 0) throw fieldNotInVersionError("members", version);
  }
  if (version >= 4) writer.uvarint(0);
}

function writeMemberIdentity(
  writer: Writer,
  version: number,
  message: Encodable<LeaveGroupRequestMemberIdentity>,
): void {
  const memberId = message.memberId ?? "";
  if (version >= 4) writer.compactString(memberId, "memberId");
  else writer.string(memberId, "memberId");
  const groupInstanceId = message.groupInstanceId ?? null;
  if (version >= 4) writer.compactNullableString(groupInstanceId, "groupInstanceId");
  else writer.nullableString(groupInstanceId, "groupInstanceId");
  const reason = message.reason ?? null;
  if (version >= 5) writer.compactNullableString(reason, "reason");
  if (version >= 4) writer.uvarint(0);
}
