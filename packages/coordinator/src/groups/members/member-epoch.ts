/** Member epochs: special values, and which epochs are refused. */
import { errorCode } from "@samsa/protocol";
import type { ApiError } from "../api-error.ts";
import type { ModernGroupMember } from "../modern-group.ts";

export const specialMemberEpoch = {
  joining: 0,
  leaving: -1,
  /** Sent by a static member that leaves temporarily. */
  leavingTemporarily: -2,
} as const;

/**
 * Returns an error if the member's epoch is not current. The previous epoch is accepted from a member that may have
 * missed a response, but only if it reports no partitions other than its own (`hasOnlyItsOwn`).
 */
export function memberEpochError(
  member: ModernGroupMember,
  { epoch, hasOnlyItsOwn, type }: { readonly epoch: number; readonly hasOnlyItsOwn: boolean; readonly type: string },
): ApiError | undefined {
  if (epoch === member.epoch) return undefined;
  if (epoch < member.epoch && epoch === member.previousEpoch && hasOnlyItsOwn) return undefined;
  const message =
    `The ${type} group member has a ${epoch > member.epoch ? "greater" : "smaller"} member epoch (${epoch}) than the one known by the ` +
    `group coordinator (${member.epoch}). The member must abandon all its partitions and rejoin.`;
  return { code: errorCode.FENCED_MEMBER_EPOCH, message };
}
