/** Who may log in, how long the login lasts, and how many attempts are allowed. */
import assert from "node:assert/strict";
import { Socket } from "node:net";
import { test } from "node:test";
import { Kafka, KafkaError } from "@samsa/client";
import { unverifiedClaims } from "@samsa/commands/logins";
import { createSimulation } from "@samsa/env/simulated";
import { unknownHost } from "@samsa/protocol/acl-codes";
import { authenticateRequest } from "./authenticate-request.ts";
import type { ClusterLoginFunction } from "./cluster-login.ts";
import { LoginError } from "./login-error.ts";
import { UserSessions } from "./user-sessions.ts";

const anna = { name: "anna", password: "secret" };

function setUp() {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("server");
  const cluster = { passwords: new Map([["anna", "secret"]]), isThere: true, logins: 0 };
  const logIn: ClusterLoginFunction = async (credentials) => {
    assert("password" in credentials);
    const { name, password } = credentials;
    cluster.logins++;
    if (!cluster.isThere) throw new KafkaError("CONNECTION_FAILED", "Nobody is there.");
    if (cluster.passwords.get(name) !== password) throw new LoginError("WRONG_LOGIN", "Wrong.");
    const options = { brokers: "127.0.0.1:1" };
    return { name, options, kafka: new Kafka(options) };
  };
  const pass = (minutes: number) => simulation.run({ forMs: minutes * 60_000, eventsMax: 1000 });
  return { cluster, pass, sessions: new UserSessions({ clock, logIn }) };
}

test("a logged-in user's connection is reused, and a different password requires a new login", async () => {
  const { sessions, cluster } = setUp();
  const [first, second] = await Promise.all([sessions.enter(anna), sessions.enter(anna)]);
  assert.equal(first.user, second.user);
  assert.equal(cluster.logins, 1);
  await assert.rejects(sessions.enter({ ...anna, password: "guess" }), { code: "WRONG_LOGIN" });
});

test("an HTTP session ends at most a minute after its credentials become invalid", async () => {
  const { sessions, cluster, pass } = setUp();
  const { user } = await sessions.enter(anna);
  cluster.isThere = false;
  await pass(10);
  assert(!user.ended.aborted, "a cluster that is away has not said no");
  cluster.isThere = true;
  await pass(60);
  assert(!user.ended.aborted, "as long as somebody is inside");
  cluster.passwords.set("anna", "changed");
  await pass(1);
  assert(user.ended.aborted);
  await assert.rejects(sessions.enter(anna), { code: "WRONG_LOGIN" });
});

test("a user's Kafka client is kept for some minutes after the last session", async () => {
  const { sessions, cluster, pass } = setUp();
  const session = await sessions.enter(anna);
  session[Symbol.dispose]();
  await pass(4);
  assert(!session.user.ended.aborted);
  await pass(2);
  assert(session.user.ended.aborted);
  const before = cluster.logins;
  await sessions.enter(anna);
  assert.equal(cluster.logins, before + 1);
});

test("failed logins are limited to ten per minute for each user and address, even if concurrent", async () => {
  const { sessions, cluster, pass } = setUp();
  const guesses = Array.from({ length: 50 }, (_, at) =>
    sessions.enter({ name: "anna", password: `${at}` }, "10.0.0.1"),
  );
  const codes = (await Promise.allSettled(guesses)).map((each) => each.status === "rejected" && each.reason.code);
  assert.equal(codes.filter((code) => code === "WRONG_LOGIN").length, 10);
  assert.equal(codes.filter((code) => code === "TOO_MANY_TRIES").length, 40);
  assert.equal(cluster.logins, 10);
  await assert.rejects(sessions.enter(anna, "10.0.0.1"), { code: "TOO_MANY_TRIES" });
  await sessions.enter(anna, "10.0.0.2");
  await pass(1);
  await sessions.enter({ ...anna }, "10.0.0.1");
});

test("repeated logins with an old password lock out neither other users nor the same user elsewhere", async () => {
  const { sessions, cluster } = setUp();
  cluster.passwords.set("ben", "secret");
  for (let at = 0; at < 30; at++)
    await assert.rejects(sessions.enter({ ...anna, password: "old" }, "10.0.0.1"), { code: "WRONG_LOGIN" });
  await sessions.enter({ name: "ben", password: "secret" }, "10.0.0.1");
  await sessions.enter(anna, "10.0.0.1");
});

test("successful logins and cluster outages do not count as failed logins", async () => {
  const { sessions, cluster } = setUp();
  for (let name = 0; name < 30; name++) {
    cluster.passwords.set(`${name}`, "secret");
    await sessions.enter({ name: `${name}`, password: "secret" });
  }
  cluster.isThere = false;
  for (let at = 0; at < 30; at++) await assert.rejects(sessions.enter(anna), { code: "CONNECTION_FAILED" });
});

test("a new address replaces the idle client that was used longest ago, and never one in use", async () => {
  const { sessions, cluster } = setUp();
  const request = async (address: string) => {
    using session = await sessions.enter(anna, address);
    return session.user;
  };
  const open = await sessions.enter(anna, "open");
  const [regular, idle] = [await request("regular"), await request("idle")];
  for (let at = 0; at < 210; at++) await Promise.all([request(`${at}`), request("regular")]);
  assert.deepEqual(
    [open.user, regular, idle].map(({ ended }) => ended.aborted),
    [false, false, true],
  );
  assert.equal(cluster.logins, 213);
  const burst = await Promise.all(Array.from({ length: 300 }, (_, at) => request(`burst ${at}`)));
  assert.equal(burst.filter(({ ended }) => !ended.aborted).length, 199);
});

test("while one user's open requests have all clients, that user is refused and another one logs in", async () => {
  const { sessions, cluster, pass } = setUp();
  for (let at = 0; at < 200; at++) await sessions.enter(anna, `${at}`);
  const refused = assert.rejects(sessions.enter(anna, "late"), { code: "TOO_MANY_USERS" });
  cluster.passwords.set("ben", "secret");
  const other = sessions.enter({ name: "ben", password: "secret" });
  await pass(1);
  await Promise.all([refused, other]);
});

test("an open request continues with the user's newer token only if that has the same groups", async () => {
  const { clock } = createSimulation({ seed: 1 }).world("server");
  const tokenOf = (hours: number, groups: readonly string[]): string => {
    const claims = { sub: "anna", exp: Math.floor(clock.nowMs() / 1000) + hours * 3600, groups };
    return `e30.${Buffer.from(JSON.stringify(claims)).toString("base64url")}.c2ln`;
  };
  const currentTokens: (() => Promise<string>)[] = [];
  const logIn: ClusterLoginFunction = async (credentials) => {
    assert("token" in credentials && typeof credentials.token === "function");
    currentTokens.push(credentials.token);
    const groups = unverifiedClaims(await credentials.token()).groups as readonly string[];
    const options = { brokers: "127.0.0.1:1" };
    return { name: "anna", groups, options, kafka: new Kafka(options) };
  };
  const sessions = new UserSessions({ clock, logIn });
  const tokens = [tokenOf(1, ["a", "b"]), tokenOf(2, ["b", "a"]), tokenOf(3, ["a", "b", "admins"])];
  for (const token of tokens) await sessions.enter({ token });
  assert.deepEqual(await Promise.all(currentTokens.map((current) => current())), [tokens[1], tokens[1], tokens[2]]);
});

test("a request whose socket has lost its address is logged in from an unknown one, and not from the server's", async () => {
  const addresses: (string | undefined)[] = [];
  const { clock } = createSimulation({ seed: 1 }).world("server");
  const logIn: ClusterLoginFunction = async ({ address }) => {
    addresses.push(address);
    throw new LoginError("WRONG_LOGIN", "Wrong.");
  };
  const request = { headers: {}, socket: new Socket() };
  await assert.rejects(authenticateRequest(new UserSessions({ clock, logIn }), request, anna), /Wrong/);
  assert.deepEqual(addresses, [unknownHost]);
});
