/** Authenticates users with HTTP Basic, as the registry's clients do, against the cluster's own users. */
import { createHash, timingSafeEqual } from "node:crypto";
import type { FastifyRequest } from "fastify";
import { enterByRequest } from "../http-security/enter-by-request.ts";
import type { ForwardedUser } from "../http-security/forward-request.ts";
import type { People } from "../http-security/people.ts";
import { allRights, type Rights, rightsOf } from "./rights.ts";

interface RegistryVisit extends Disposable, ForwardedUser {
  readonly rights: Rights;
}

/** Another server of the same node. It has checked what its users may do. */
export interface Sibling {
  readonly token: string;
  /** The node's own login, as other registries take it; undefined if the node has none with a password. */
  readonly authorization: string | undefined;
}

/** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
export type SignIn = (request: FastifyRequest) => Promise<RegistryVisit>;

/** Without `people`, no login is required, and everybody has all permissions. */
export function signInAt(people: People | undefined, schemasTopic: string, sibling?: Sibling): SignIn {
  if (people === undefined) return async () => ({ rights: allRights, [Symbol.dispose]: () => {} });
  return async (request) => {
    if (sibling !== undefined && isSame(request.headers.authorization ?? "", `Bearer ${sibling.token}`))
      return {
        rights: allRights,
        authorization: sibling.authorization ?? "",
        [Symbol.dispose]: () => {},
      };
    const visit = await enterByRequest(people, request);
    const { name, kafka } = visit.person;
    return {
      rights: rightsOf(name, kafka, schemasTopic),
      forwardedFor: visit.forwardedFor,
      [Symbol.dispose]: () => visit[Symbol.dispose](),
    };
  };
}

/** Takes the same time wherever the texts differ. */
function isSame(one: string, other: string): boolean {
  const [first, second] = [one, other].map((text) => createHash("sha256").update(text).digest());
  return first !== undefined && second !== undefined && timingSafeEqual(first, second);
}
