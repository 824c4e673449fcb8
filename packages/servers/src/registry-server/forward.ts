/** Forwards a change to the primary registry. */
import { type RegistryAddress, RegistryError, registryUrlOf } from "@samsa/registry/server";
import type { FastifyRequest } from "fastify";
import {
  type ForwardedUser,
  ForwardingError,
  type ForwardOptions,
  forwardRequest,
} from "../http-security/forward-request.ts";
import { registryMediaType } from "./media-type.ts";

/** A request with this header is not forwarded again. */
export const registryForwardedHeader = "samsa-registry-forwarded";
/** The offset in the schemas topic up to which a registry must have read to know the change. */
export const schemasOffsetHeader = "samsa-registry-offset";

export interface ForwardedResponse {
  readonly status: number;
  readonly body: string;
  /** Undefined if the other registry is not Samsa's. */
  readonly offset: number | undefined;
}

export async function forwardToPrimary(
  request: FastifyRequest,
  body: string,
  primary: RegistryAddress,
  how: Pick<ForwardOptions, "tls" | "timeoutMs">,
  user?: ForwardedUser,
): Promise<ForwardedResponse> {
  const options = {
    ...how,
    hidesPasswords: how.tls !== undefined,
    contentType: registryMediaType,
    forwardedHeader: registryForwardedHeader,
  };
  const response = await forwardRequest(request, body, registryUrlOf(primary), options, user).catch(
    (error: unknown) => {
      if (!(error instanceof ForwardingError)) throw error;
      throw new RegistryError(50003, `The request could not be forwarded to the leader registry: ${error.message}`);
    },
  );
  const offset = Number(response.headers[schemasOffsetHeader]);
  return { status: response.status, body: response.body, offset: Number.isSafeInteger(offset) ? offset : undefined };
}
