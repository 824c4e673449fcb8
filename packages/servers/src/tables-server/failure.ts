/** Converts errors to the format of Iceberg's REST protocol. */

import { KafkaError } from "@samsa/client";
import { ObjectStoreError } from "@samsa/env";
import { LakeError } from "@samsa/lake";
import type { HttpError } from "../http-security/http-error.ts";

const statusOfProblem = { missing: 404, conflict: 409, refused: 400, waiting: 503 } as const;
/** Engines choose their exception by the type, Spark also whether it tries again. */
const typeOfStatus: Readonly<Record<number, string>> = {
  400: "BadRequestException",
  401: "NotAuthorizedException",
  403: "ForbiddenException",
  404: "NoSuchTableException",
  409: "CommitFailedException",
  503: "ServiceUnavailableException",
};

export interface ErrorResponse {
  readonly status: number;
  readonly body: string;
}

export function toCatalogErrorResponse(error: unknown): ErrorResponse {
  const { message = String(error), statusCode = 500 } = (error ?? {}) as Partial<HttpError>;
  const status =
    error instanceof LakeError
      ? statusOfProblem[error.problem]
      : error instanceof ObjectStoreError || KafkaError.is(error)
        ? 503
        : statusCode;
  const type = typeOfStatus[status] ?? "InternalServerError";
  return { status, body: JSON.stringify({ error: { message, type, code: status } }) };
}
