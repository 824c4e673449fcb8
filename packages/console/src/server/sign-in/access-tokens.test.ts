/** The renewal of a session's access tokens. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import { createAccessTokens, type IssuedTokens } from "./access-tokens.ts";

const issued = (accessToken: string, refreshToken?: string): IssuedTokens => ({
  accessToken,
  refreshToken,
  lifetimeMs: 20_000,
});

function setUp(first: IssuedTokens, responses: (IssuedTokens | Error)[]) {
  const simulation = createSimulation({ seed: 1 });
  const used: string[] = [];
  const revoked: string[] = [];
  const refresh = async (refreshToken: string): Promise<IssuedTokens | undefined> => {
    used.push(refreshToken);
    const response = responses.shift();
    if (Error.isError(response)) throw response;
    return response;
  };
  const revoke = async (refreshToken: string): Promise<void> => void revoked.push(refreshToken);
  const tokens = createAccessTokens(simulation.world("console").clock, first, { refresh, revoke });
  const after = async (seconds: number): Promise<string> => {
    await simulation.run({ forMs: seconds * 1000, eventsMax: 100 });
    return (await Promise.all([tokens.token(), tokens.token()]))[1];
  };
  return { simulation, tokens, used, revoked, after };
}

test("concurrent callers share one renewal, and a refresh token is kept until the provider replaces it", async () => {
  const { used, after } = setUp(issued("a", "1"), [issued("b"), issued("c", "2"), issued("d")]);
  assert.deepEqual([await after(1), await after(11), await after(11), await after(60)], ["a", "b", "c", "d"]);
  assert.deepEqual(used, ["1", "1", "2"]);
});

test("a token is renewed in time after the clock was set back, and after the device has slept", async () => {
  const { simulation, after } = setUp(issued("a", "1"), [issued("b"), issued("c")]);
  simulation.skewClock("console", -3_600_000);
  assert.deepEqual([await after(1), await after(11)], ["a", "b"]);
  simulation.skewClock("console", 0);
  assert.equal(await after(1), "c");
});

test("a renewal that fails is repeated after a pause", async () => {
  const { after } = setUp(issued("a", "1"), [new Error("down"), issued("b")]);
  assert.deepEqual([await after(11), await after(1), await after(5)], ["a", "a", "b"]);
});

test("without a valid refresh token, the session ends with its access token", async () => {
  for (const first of [issued("a"), issued("a", "revoked")]) {
    const { tokens, after } = setUp(first, []);
    await after(11);
    assert(!tokens.hasEnded());
    await after(10);
    assert(tokens.hasEnded());
  }
});

test("a revocation during a renewal revokes the new refresh token, and no renewal follows", async () => {
  const { tokens, used, revoked, after } = setUp({ ...issued("a", "1"), lifetimeMs: 0 }, [issued("b", "2")]);
  await Promise.all([tokens.token(), tokens.revoke()]);
  await after(60);
  assert.deepEqual({ used, revoked }, { used: ["1"], revoked: ["2"] });
});
