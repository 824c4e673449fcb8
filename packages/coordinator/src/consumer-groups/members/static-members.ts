/** Kafka's error messages for static members. */
import { errorCode } from "@samsa/protocol";
import type { ApiError } from "../../groups/api-error.ts";
import type { ConsumerMember } from "./consumer-member.ts";

export function unknownInstanceIdError(instanceId: string): ApiError {
  return { code: errorCode.UNKNOWN_MEMBER_ID, message: `Instance id ${instanceId} is unknown.` };
}

/** Returns an error if the static member has rejoined with another member id. */
export function fencedInstanceIdError({ id, instanceId }: ConsumerMember, memberId: string): ApiError | undefined {
  if (id === memberId) return undefined;
  const message = `Static member ${memberId} with instance id ${instanceId} was fenced by member ${id}.`;
  return { code: errorCode.FENCED_INSTANCE_ID, message };
}
