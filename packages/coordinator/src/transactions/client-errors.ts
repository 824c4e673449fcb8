/** Converts error codes for transactional clients. */
import { errorCode } from "@samsa/protocol";

/** Old clients know another error code for fenced producers. */
export function fencedErrorForVersion(error: number, { knowsFenced }: { readonly knowsFenced: boolean }): number {
  return error === errorCode.PRODUCER_FENCED && !knowsFenced ? errorCode.INVALID_PRODUCER_EPOCH : error;
}

/**
 * Returns the error code for a refused request. Clients cannot fix records that are too large for the log, so they get
 * a general error.
 */
export function toTransactionClientErrorCode(error: number): number {
  return error === errorCode.MESSAGE_TOO_LARGE ? errorCode.UNKNOWN_SERVER_ERROR : error;
}
