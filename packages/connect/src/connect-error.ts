/** An error whose message is a response for users, with its HTTP status. */
import { messageOfThrown } from "@samsa/client/internals";
import type { WorkerErrorReason } from "@samsa/health/verification";

export class ConnectError extends Error {
  override readonly name = "ConnectError";
  readonly statusCode: number;
  /** For clients that treat this refusal differently from others. */
  readonly reason: WorkerErrorReason | undefined;

  constructor(statusCode: number, message: string, reason?: WorkerErrorReason) {
    super(message);
    this.statusCode = statusCode;
    this.reason = reason;
  }
}

const causesMax = 5;

/** With its causes, where the message does not name them: that of `fetch` says only that it has failed. */
export function messageWithCauses(error: unknown, depth = 0): string {
  // Errors of other realms and of some libraries do not pass `Error.isError`.
  const { message, cause, code } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  const own = typeof message === "string" && message !== "" ? message : textOf(error, code);
  // The driver for PostgreSQL only says "write CONNECT_TIMEOUT host:port".
  if (code === "CONNECT_TIMEOUT")
    return own.replace(/^write CONNECT_TIMEOUT (.+)/, "The database at $1 does not respond.");
  if (cause === undefined || cause === null || depth === causesMax) return own;
  const why = messageWithCauses(cause, depth + 1);
  return own.includes(why) ? own : `${own}: ${why}`;
}

function textOf(error: unknown, code: unknown): string {
  return Error.isError(error)
    ? String(code ?? (messageOfThrown(error) || error.name))
    : messageOfThrown(error) || String(code ?? "");
}
