/** An error code after which a job cannot continue: it starts again with a new membership and producer. */
import { errorByCode, errorCode } from "@samsa/protocol";

export class RefusedError extends Error {
  override readonly name = "RefusedError";
  readonly code: number;

  constructor(what: string, code: number) {
    super(`${what}: ${errorByCode(code).name}`);
    this.code = code;
  }
}

export function assertNoError(what: string, code: number | undefined): void {
  if (code !== errorCode.NONE) throw new RefusedError(what, code ?? errorCode.UNKNOWN_SERVER_ERROR);
}
