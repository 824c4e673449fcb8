/** Forwards a change to the primary registry. */
import { type RegistryAddress, RegistryError, urlOf } from "@samsa/registry/server";
import type { FastifyRequest } from "fastify";
import {
  type ForwardedUser,
  type ForwardOptions,
  forwardRequest,
  NotForwarded,
} from "../http-security/forward-request.ts";
import { registryJson } from "./media-type.ts";

/** A request with this header is not forwarded again. */
export const forwardedHeader = "samsa-registry-forwarded";
/** The offset in the schemas topic up to which a registry must have read to know the change. */
export const offsetHeader = "samsa-registry-offset";

export interface ForwardedAnswer {
  readonly status: number;
  readonly body: string;
  /** Undefined if the other registry is not Samsa's. */
  readonly offset: number | undefined;
}

export async function forward(
  request: FastifyRequest,
  body: string,
  primary: RegistryAddress,
  how: Pick<ForwardOptions, "tls" | "answerMsMax">,
  user?: ForwardedUser,
): Promise<ForwardedAnswer> {
  const options = { ...how, hidesPasswords: how.tls !== undefined, contentType: registryJson, forwardedHeader };
  const answer = await forwardRequest(request, body, urlOf(primary), options, user).catch((error: unknown) => {
    if (!(error instanceof NotForwarded)) throw error;
    throw new RegistryError(50003, `The request could not be forwarded to the leader registry: ${error.message}`);
  });
  const offset = Number(answer.headers[offsetHeader]);
  return { status: answer.status, body: answer.body, offset: Number.isSafeInteger(offset) ? offset : undefined };
}
