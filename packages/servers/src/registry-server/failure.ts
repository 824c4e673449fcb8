/** Converts errors to the format of Confluent's registry. */
import { KafkaError } from "@samsa/client";
import { RegistryError } from "@samsa/registry/server";

export interface RegistryErrorBody {
  readonly error_code: number;
  readonly message: string;
}

export interface ErrorResponse {
  readonly status: number;
  readonly failure: RegistryErrorBody;
}

export function toRegistryErrorResponse(error: unknown): ErrorResponse {
  if (error instanceof RegistryError)
    return { status: error.statusCode, failure: { error_code: error.errorCode, message: error.message } };
  if (KafkaError.is(error))
    return { status: 500, failure: { error_code: 50001, message: `The cluster does not respond: ${error.message}` } };
  // Errors of fastify have their own status, and `Error.isError` does not recognize them.
  const { message = String(error), statusCode = 500 } = (error ?? {}) as Partial<
    Error & { readonly statusCode: number }
  >;
  return { status: statusCode, failure: { error_code: statusCode, message } };
}
