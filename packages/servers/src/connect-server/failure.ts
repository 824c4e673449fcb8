/** Errors as Kafka Connect's clients expect them. */
import { KafkaError } from "@samsa/client";
import { ConnectError } from "@samsa/connect";

export interface ErrorResponse {
  readonly status: number;
  readonly failure: { readonly error_code: number; readonly message: string; readonly reason?: string };
}

export function toConnectErrorResponse(error: unknown): ErrorResponse {
  // Errors of fastify have a status of their own, and do not pass `Error.isError`.
  const { message = String(error), statusCode = 500 } = (error ?? {}) as Partial<ConnectError>;
  if (KafkaError.is(error)) return response(500, `The cluster does not respond: ${message}`);
  return response(statusCode, message, error instanceof ConnectError ? error.reason : undefined);
}

function response(status: number, message: string, reason?: string): ErrorResponse {
  return { status, failure: { error_code: status, message, ...(reason && { reason }) } };
}
