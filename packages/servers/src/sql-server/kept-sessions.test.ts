/** The order of the requests of a kept session, its expiry, and the limit of sessions. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { KeptSessions } from "./kept-sessions.ts";
import { defaultSqlServerLimits } from "./limits.ts";

const limits = { ...defaultSqlServerLimits, keptSessionsMax: 1 };

test("a session has one request at a time, and expires only between two", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const sessions = new KeptSessions(limits);
  const body = { samsaSession: sessions.open({}) };
  assert.throws(() => sessions.open({}), /which is the limit/);
  const events: string[] = [];
  const first = await sessions.use(body);
  const second = sessions.use(body).finally(() => events.push("second"));
  context.mock.timers.tick(2 * limits.keptSessionMs);
  await new Promise(setImmediate);
  events.push("first");
  first[Symbol.dispose]();
  (await second)[Symbol.dispose]();
  assert.deepEqual(events, ["first", "second"]);
  context.mock.timers.tick(limits.keptSessionMs);
  await assert.rejects(sessions.use(body), /was rolled back/);
});
