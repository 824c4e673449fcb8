/** The errors with which a broker reports that it does not coordinate the group now. Another one does, or soon will. */
import { errorCode } from "@samsa/protocol";

export const coordinatorErrorCodes: ReadonlySet<number> = new Set([
  errorCode.NOT_COORDINATOR,
  errorCode.COORDINATOR_NOT_AVAILABLE,
  errorCode.COORDINATOR_LOAD_IN_PROGRESS,
]);
