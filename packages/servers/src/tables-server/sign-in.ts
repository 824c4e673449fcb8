/** Who may read a table: users of the cluster with READ on its topic. */
import type { Kafka } from "@samsa/client";
import type { World } from "@samsa/env";
import type { CatalogRights } from "@samsa/lake";
import type { FastifyRequest } from "fastify";
import { basicCredentials } from "../http-security/basic-credentials.ts";
import type { Credentials } from "../http-security/cluster-login.ts";
import type { People, Visit } from "../http-security/people.ts";
import { SignInRefused, statusOfRefusal } from "../http-security/sign-in-refused.ts";
import { RequestRefused } from "./failure.ts";
import { credentialsInForm, Tokens } from "./tokens.ts";

export interface TablesVisit extends Disposable {
  readonly rights: CatalogRights;
}

export interface SignIn {
  /** Rejects with `RequestRefused`, or with the client's error if the cluster cannot be reached. */
  enter(request: FastifyRequest): Promise<TablesVisit>;
  /** Returns a token for the name and the password in the form, or in the request's header. Rejects like `enter`. */
  issueToken(request: FastifyRequest, form: string): Promise<object>;
}

const allRights: CatalogRights = {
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
  const visitOf = async (credentials: Credentials | undefined, address: string | undefined): Promise<Visit> => {
    if (credentials === undefined)
      throw new RequestRefused(401, "Sign in with the name and the password of a user of the cluster.");
    return people.enter(credentials, address).catch((error: unknown) => {
      throw error instanceof SignInRefused ? new RequestRefused(statusOfRefusal[error.code], error.message) : error;
    });
  };
  return {
    async enter({ headers: { authorization = "" }, socket }) {
      const credentials = basicCredentials(authorization) ?? tokens.credentialsOf(authorization);
      const visit = await visitOf(credentials, socket.remoteAddress);
      return {
        rights: rightsOf(visit.person.name, visit.person.kafka),
        [Symbol.dispose]: () => visit[Symbol.dispose](),
      };
    },
    async issueToken({ headers: { authorization = "" }, socket }, form) {
      const credentials = credentialsInForm(form) ?? basicCredentials(authorization);
      using _ = await visitOf(credentials, socket.remoteAddress);
      return tokens.issue(credentials as Credentials);
    },
  };
}

function rightsOf(user: string, kafka: Kafka): CatalogRights {
  const { acls } = kafka.admin();
  return {
    async readable(topics) {
      const answered = topics.length === 0 ? [] : await acls.ownOperations(topics);
      return new Set(answered.filter(({ operations }) => operations?.has("READ")).map(({ name }) => name));
    },
    async require(right, topic) {
      const [found] = topic === undefined ? [] : await acls.ownOperations([topic]);
      if (found?.operations?.has(right) === true) return;
      const which = topic === undefined ? "the topic of this table" : `the topic ${topic}`;
      throw new RequestRefused(403, `User:${user} has no permission to ${right} ${which}.`);
    },
  };
}
