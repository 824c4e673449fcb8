/** Logins between the registries of two nodes that have certificates instead of passwords. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { FastifyRequest } from "fastify";
import { UserSessions } from "../http-security/user-sessions.ts";
import { createAuthenticator } from "./login.ts";
import { derivePeerKey } from "./peer-token.ts";
import { allowAllAuthorizer } from "./permissions.ts";

const primaryUrl = "https://node-1:8081";

function registryAt(url: string, secret: string) {
  const peerKey = derivePeerKey(new Map([["delegation.token.secret.key", secret]]));
  const sibling = { token: `token of ${url}`, authorization: undefined, peerKey, ownUrl: () => url };
  const { clock } = createSimulation({ seed: 1 }).world("registry");
  const sessions = new UserSessions({ clock, logIn: () => assert.fail("a peer token reaches no broker") });
  const authenticate = createAuthenticator(sessions, "_schemas", sibling);
  return (authorization = `Bearer ${sibling.token}`) =>
    authenticate({ headers: { authorization }, socket: {} } as FastifyRequest);
}

async function forwardedLogin(secret: string, to: string): Promise<string> {
  using session = await registryAt("https://node-2:8081", secret)();
  return session.userAt?.(to).authorization ?? assert.fail("the node's own token would be forwarded");
}

test("the primary registry accepts a request that another node's registry forwards with the shared peer token", async () => {
  using session = await registryAt(primaryUrl, "shared")(await forwardedLogin("shared", primaryUrl));
  assert.equal(session.permissions, allowAllAuthorizer);
});

test("the primary registry rejects forwarded requests with a wrong peer token, and peers send no token over plain HTTP", async () => {
  const primary = registryAt(primaryUrl, "shared");
  await assert.rejects(primary(await forwardedLogin("other", primaryUrl)), /not a signed JWT/);
  await assert.rejects(primary(await forwardedLogin("shared", "https://node-3:8081")), /not a signed JWT/);
  assert.equal(await forwardedLogin("shared", "http://node-1:8081"), "");
  assert.equal(await forwardedLogin("", primaryUrl), "");
});
