/** Signs in the user of a request with HTTP Basic. */
import type { FastifyRequest } from "fastify";
import { basicCredentials } from "./basic-credentials.ts";
import { forwardedForHeader } from "./forwarded-for-header.ts";
import type { People, Visit } from "./people.ts";
import { SignInRefused, statusOfRefusal } from "./sign-in-refused.ts";

export interface VisitByRequest extends Visit {
  /** The user's IP address for another server, signed so that the brokers can verify it. */
  readonly forwardedFor: string | undefined;
}

/** `refusal` creates the error for a user who may not enter. Rejects with the client's error if the cluster cannot be reached. */
export async function enterByRequest(
  people: People,
  { headers, socket }: Pick<FastifyRequest, "headers" | "socket">,
  refusal: (status: number, message: string) => Error,
): Promise<VisitByRequest> {
  const credentials = basicCredentials(headers.authorization ?? "");
  if (credentials === undefined) throw refusal(401, "Sign in with the name and the password of a user of the cluster.");
  const forwardedFor = headers[forwardedForHeader]?.toString();
  const visit = await people.enter({ ...credentials, forwardedFor }, socket.remoteAddress).catch((error: unknown) => {
    throw error instanceof SignInRefused ? refusal(statusOfRefusal[error.code], error.message) : error;
  });
  const { sasl } = visit.person.options;
  return {
    person: visit.person,
    forwardedFor: sasl && "forwardedFor" in sasl ? sasl.forwardedFor : undefined,
    [Symbol.dispose]: () => visit[Symbol.dispose](),
  };
}
