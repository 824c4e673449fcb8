/** The lifetime of sessions. */
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import { Kafka } from "@samsa/client";
import { createSimulation } from "@samsa/env/simulated";
import { SessionStore } from "./sessions.ts";

async function signedIn() {
  const simulation = createSimulation({ seed: 1 });
  const { clock } = simulation.world("server");
  const login = new AbortController();
  const connections = { open: 0 };
  const enter = async () => {
    connections.open++;
    const user = { name: "anna", kafka: new Kafka({ brokers: "127.0.0.1:1" }), ended: login.signal };
    return { user, [Symbol.dispose]: () => void connections.open-- };
  };
  const sharedContext = { clock, bootstrapServers: "", inside: undefined, isReadOnly: false };
  const sessions = new SessionStore({ enter }, sharedContext);
  const secret = await sessions.signIn({ name: "anna", password: "secret" }, "127.0.0.1");
  const pass = (minutes: number) => simulation.run({ forMs: minutes * 60_000, eventsMax: 10_000 });
  return { sessions, secret, pass, login, connections };
}

test("a console session ends half an hour after it was last used", async () => {
  const { sessions, secret, pass, connections } = await signedIn();
  await pass(25);
  assert.equal(sessions.of(secret)?.context.userName, "anna");
  await pass(25);
  assert(sessions.of(secret) !== undefined);
  await pass(31);
  assert.equal(sessions.of(secret), undefined);
  assert.equal(connections.open, 0);
});

test("a console session lasts twelve hours at most", async () => {
  const { sessions, secret, pass } = await signedIn();
  for (let hour = 0; hour < 24; hour++) {
    await pass(29);
    const isOver = sessions.of(secret) === undefined;
    assert.equal(isOver, hour * 29 + 29 >= 12 * 60);
  }
});

test("a console session ends when its Kafka login ends, or when the user signs out", async () => {
  const first = await signedIn();
  const session = first.sessions.of(first.secret);
  first.login.abort();
  assert(session?.ended.aborted);
  assert.equal(first.connections.open, 0);
  const second = await signedIn();
  second.sessions.end(second.secret);
  second.sessions.end("another");
  assert.equal(second.sessions.of(second.secret), undefined);
  assert.equal(second.connections.open, 0);
});

test("signing out ends the session and revokes its token, also if the provider fails", async () => {
  const { sessions } = await signedIn();
  const revoke = mock.fn(() => Promise.reject(new Error("down")));
  const secret = await sessions.signIn({ token: async () => "a", hasEnded: () => false, revoke }, "127.0.0.1");
  await sessions.signOut(secret);
  assert.equal(sessions.of(secret), undefined);
  assert.equal(revoke.mock.callCount(), 1);
});
