/** Authenticates users with HTTP Basic, as clients of Kafka Connect do, against the cluster's own users. */
import type { FastifyRequest } from "fastify";
import { enterByRequest } from "../http-security/enter-by-request.ts";
import type { ForwardedUser } from "../http-security/forward-request.ts";
import type { People } from "../http-security/people.ts";
import { allRights, type Rights, rightsOf } from "./rights.ts";

interface ConnectVisit extends Disposable {
  readonly rights: Rights;
  /** For requests to other workers. */
  readonly user: ForwardedUser;
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export type SignIn = (request: FastifyRequest) => Promise<ConnectVisit>;

/** Without `people`, no login is required, and everybody has all permissions. */
export function signInAt(people: People | undefined): SignIn {
  if (people === undefined)
    return async () => ({ rights: allRights, user: { authorization: "" }, [Symbol.dispose]: () => {} });
  return async (request) => {
    const visit = await enterByRequest(people, request);
    const { name, kafka } = visit.person;
    return {
      rights: rightsOf(name, kafka),
      user: { forwardedFor: visit.forwardedFor },
      [Symbol.dispose]: () => visit[Symbol.dispose](),
    };
  };
}
