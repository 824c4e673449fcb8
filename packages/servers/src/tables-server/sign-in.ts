/** Who may read a table: users of the cluster with READ on its topic. */

import type { Kafka } from "@samsa/client";
import type { World } from "@samsa/env";
import type { CatalogPermissions } from "@samsa/lake";
import type { FastifyRequest } from "fastify";
import { enterByRequest } from "../http-security/enter-by-request.ts";
import { HttpError } from "../http-security/http-error.ts";
import type { People } from "../http-security/people.ts";
import { credentialsInForm, Tokens } from "./tokens.ts";

interface TablesVisit extends Disposable {
  readonly rights: CatalogPermissions;
}

export interface SignIn {
  /** Rejects with `HttpError`, or with the client's error if the cluster cannot be reached. */
  enter(request: FastifyRequest): Promise<TablesVisit>;
  /** Returns a token for the name and the password in the form, or in the request's header. Rejects like `enter`. */
  issueToken(request: FastifyRequest, form: string): Promise<object>;
}

const allRights: CatalogPermissions = {
  readable: async (topics) => new Set(topics),
  require: async () => {},
};

/** No login is required, and everybody has all permissions. */
export function openToAll(world: Pick<World, "clock" | "random">): SignIn {
  const tokens = new Tokens(world);
  return {
    enter: async () => ({ rights: allRights, [Symbol.dispose]: () => {} }),
    // Some clients always want one.
    issueToken: async () => tokens.issue({ name: "", password: "" }),
  };
}

export function signInAt(people: People, world: Pick<World, "clock" | "random">): SignIn {
  const tokens = new Tokens(world);
  return {
    async enter(request) {
      const visit = await enterByRequest(people, request, tokens.credentialsOf(request.headers.authorization ?? ""));
      return {
        rights: rightsOf(visit.person.name, visit.person.kafka),
        [Symbol.dispose]: () => visit[Symbol.dispose](),
      };
    },
    async issueToken(request, form) {
      using visit = await enterByRequest(people, request, credentialsInForm(form));
      return tokens.issue(visit.credentials);
    },
  };
}

function rightsOf(user: string, kafka: Kafka): CatalogPermissions {
  const { acls } = kafka.admin();
  return {
    async readable(topics) {
      const answered = topics.length === 0 ? [] : await acls.authorizedOperations(topics);
      return new Set(answered.filter(({ operations }) => operations?.has("READ")).map(({ name }) => name));
    },
    async require(right, topic) {
      const [found] = topic === undefined ? [] : await acls.authorizedOperations([topic]);
      if (found?.operations?.has(right) === true) return;
      const which = topic === undefined ? "the topic of this table" : `the topic ${topic}`;
      throw new HttpError(403, `User:${user} has no permission to ${right} ${which}.`);
    },
  };
}
