// Generated from facts/rpc.jsonl by packages/protocol/generator; do not edit.
import type { MessageCodec } from "../codec.ts";
import type { Encodable } from "../encodable.ts";
import type { Reader } from "../reader.ts";
import type { Writer } from "../writer.ts";
import { messageCodec } from "../codec.ts";
import { fieldNotInVersionError } from "../protocol-error.ts";
import { readElements, writeElements } from "../structs.ts";

export interface LeaveGroupResponse {
  /** From version 1 on. */
  throttleTimeMs: number;
  errorCode: number;
  /** From version 3 on. */
  members: LeaveGroupResponseMemberResponse[];
}

export interface LeaveGroupResponseMemberResponse {
  /** From version 3 on. */
  memberId: string;
  /** From version 3 on. */
  groupInstanceId: string | null;
  /** From version 3 on. */
  errorCode: number;
}

export const leaveGroupResponse: MessageCodec<LeaveGroupResponse> = messageCodec({
  name: "LeaveGroupResponse",
  apiKey: 13,
  type: "response",
  lowestVersion: 0,
  highestVersion: 5,
  flexibleFrom: 4,
  read: readLeaveGroupResponse,
  write: writeLeaveGroupResponse,
});

function readLeaveGroupResponse(reader: Reader, version: number): LeaveGroupResponse {
  const throttleTimeMs = version >= 1 ? reader.int32("throttleTimeMs") : 0;
  const errorCode = reader.int16("errorCode");
  const membersLength =
    version >= 4 ? reader.compactArrayLength(5, "members")
    : version >= 3 ? reader.arrayLength(6, "members")
    : 0;
  const members = readElements(reader, version, membersLength, readMemberResponse, "members");
  if (version >= 4) reader.skipTaggedFields();
  return {
    throttleTimeMs,
    errorCode,
    members,
  };
}

function readMemberResponse(reader: Reader, version: number): LeaveGroupResponseMemberResponse {
  const memberId = version >= 4 ? reader.compactString("memberId") : reader.string("memberId");
  const groupInstanceId =
    version >= 4 ? reader.compactNullableString("groupInstanceId")
    : reader.nullableString("groupInstanceId");
  const errorCode = reader.int16("errorCode");
  if (version >= 4) reader.skipTaggedFields();
  return {
    memberId,
    groupInstanceId,
    errorCode,
  };
}

function writeLeaveGroupResponse(writer: Writer, version: number, message: Encodable<LeaveGroupResponse>): void {
  const throttleTimeMs = message.throttleTimeMs ?? 0;
  if (version >= 1) writer.int32(throttleTimeMs, "throttleTimeMs");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  const members = message.members ?? [];
  if (version >= 4) {
    writer.compactArrayLength(members.length);
    writeElements(writer, version, members, writeMemberResponse, "members");
  } else if ((version >= 3 && version <= 3)) {
    writer.arrayLength(members.length);
    writeElements(writer, version, members, writeMemberResponse, "members");
  } else {
    if (members.length !== 0) throw fieldNotInVersionError("members", version);
  }
  if (version >= 4) writer.uvarint(0);
}

function writeMemberResponse(
  writer: Writer,
  version: number,
  message: Encodable<LeaveGroupResponseMemberResponse>,
): void {
  const memberId = message.memberId ?? "";
  if (version >= 4) writer.compactString(memberId, "memberId");
  else writer.string(memberId, "memberId");
  const groupInstanceId = message.groupInstanceId === undefined ? "" : message.groupInstanceId;
  if (version >= 4) writer.compactNullableString(groupInstanceId, "groupInstanceId");
  else writer.nullableString(groupInstanceId, "groupInstanceId");
  const errorCode = message.errorCode ?? 0;
  writer.int16(errorCode, "errorCode");
  if (version >= 4) writer.uvarint(0);
}
