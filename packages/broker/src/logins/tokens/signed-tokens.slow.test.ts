/** Signed tokens: which are accepted, and what happens with new keys and an unavailable provider. */
import assert from "node:assert/strict";
import { createHmac, createPublicKey } from "node:crypto";
import { test } from "node:test";
import { createSimulation } from "@samsa/env/simulated";
import type { SignedTokenValidationConfig } from "@samsa/metadata/configuration";
import { CompactSign, type CryptoKey, exportJWK, exportSPKI, generateKeyPair, type JWK } from "jose";
import { jwksReloadIntervalMsMin } from "../../limits.ts";
import { OauthTokenValidators, tokenSettingsWarnings } from "./token-checks.ts";

const check: SignedTokenValidationConfig = {
  kind: "signed",
  keys: {
    url: "https://provider/keys",
    tls: new Map(),
    refreshMs: 60_000,
    retryBackoffMs: 100,
    retryBackoffMsMax: 1000,
  },
  issuer: "provider",
  audiences: ["kafka"],
  clockSkewMs: 30_000,
  scopeClaim: "scope",
  subjectClaim: "sub",
};

/** A provider whose keys are loaded, on a host with a clock of its own. */
async function provider() {
  const lines: string[] = [];
  const warn = (line: string) => void lines.push(line);
  const logger = { debug() {}, info: warn, warn, error: warn, child: () => logger };
  const simulation = createSimulation({ seed: 1, logger: () => logger });
  const world = simulation.world("node");
  const published: JWK[] = [];
  const state = { reads: 0, isAway: false };
  const checks = new OauthTokenValidators(world, async () => {
    state.reads++;
    if (state.isAway) throw new Error("nobody answers");
    return JSON.stringify({ keys: published });
  });
  const newKey = async (kid: string, alg = "RS256") => {
    const { publicKey, privateKey } = await generateKeyPair(alg);
    published.push({ ...(await exportJWK(publicKey)), ...(kid === "" ? {} : { kid }) });
    return { publicKey, privateKey };
  };
  const nowSeconds = () => Math.floor(world.clock.nowMs() / 1000);
  const sign = (
    key: CryptoKey,
    {
      kid,
      alg = "RS256",
      ...claims
    }: Readonly<Record<string, unknown>> & { readonly kid?: string; readonly alg?: string },
  ) => {
    const times = { iat: nowSeconds(), exp: nowSeconds() + 600 };
    const payload = JSON.stringify({ iss: "provider", aud: "kafka", sub: "shop", ...times, ...claims });
    return new CompactSign(Buffer.from(payload))
      .setProtectedHeader({ alg, ...(kid === undefined ? {} : { kid }) })
      .sign(key);
  };
  return {
    lines,
    state,
    published,
    newKey,
    nowSeconds,
    sign,
    validate: async (token: string, by: SignedTokenValidationConfig = check) => checks.checkBy(by)(token),
    wait: (forMs: number) => simulation.run({ forMs, eventsMax: 10_000 }),
    close: () => checks.close(),
  };
}

test("a signed OAUTHBEARER token is accepted while it is valid, and each invalid token is rejected with a reason", async () => {
  const { newKey, sign, validate, nowSeconds, close } = await provider();
  const { privateKey, publicKey } = await newKey("one");
  const unknownKey = await generateKeyPair("RS256");
  assert.deepEqual(await validate(await sign(privateKey, { kid: "one", exp: nowSeconds() + 5 })), {
    user: "shop",
    endsMs: (nowSeconds() + 5) * 1000,
  });
  // By the provider's clock the token may be valid a little longer.
  const { endsMs } = await validate(await sign(privateKey, { kid: "one", exp: nowSeconds() - 10 }));
  assert.equal(endsMs, (nowSeconds() + 20) * 1000);
  const wrong = [
    [{ exp: nowSeconds() - 31 }, /has expired/],
    [{ exp: undefined }, /has no claim exp/],
    [{ iat: undefined }, /has no claim iat/],
    [{ nbf: nowSeconds() + 60 }, /is not valid yet/],
    [{ iss: "other" }, /another issuer/],
    [{ aud: ["other"] }, /another audience/],
    [{ aud: undefined }, /another audience/],
    [{ sub: 7 }, /has no subject/],
    [{ scope: [7] }, /scope that is not a string/],
  ] as const;
  for (const [claims, reason] of wrong)
    await assert.rejects(validate(await sign(privateKey, { kid: "one", ...claims })), reason);
  await assert.rejects(validate(await sign(unknownKey.privateKey, { kid: "one" })), /has an invalid signature/);
  await assert.rejects(validate("no token"), /cannot be parsed/);
  const parts = (await sign(privateKey, { kid: "one" })).split(".");
  const header = (fields: object) => Buffer.from(JSON.stringify({ kid: "one", ...fields })).toString("base64url");
  await assert.rejects(validate(`${header({ alg: "none" })}.${parts[1]}.`), /the token/);
  // Uses the public key as the secret of another algorithm.
  const message = `${header({ alg: "HS256" })}.${parts[1]}`;
  for (const secret of [
    await exportSPKI(publicKey),
    createPublicKey(await exportSPKI(publicKey)).export({ type: "spki", format: "der" }),
  ])
    await assert.rejects(
      validate(`${message}.${createHmac("sha256", secret).update(message).digest("base64url")}`),
      /algorithm/,
    );
  close();
});

test("an OAUTHBEARER token with an audience is rejected if no expected audience is configured", async () => {
  const { newKey, sign, validate, close } = await provider();
  const { privateKey } = await newKey("one");
  const open = { ...check, audiences: [], issuer: undefined };
  assert.deepEqual([tokenSettingsWarnings(check).length, tokenSettingsWarnings(open).length], [0, 2]);
  await assert.rejects(validate(await sign(privateKey, {}), open), /another audience/);
  assert.equal((await validate(await sign(privateKey, { aud: undefined, iss: "any" }), open)).user, "shop");
  close();
});

test("an OAUTHBEARER token with an unknown key id causes a rate-limited reload of the JWKS", async () => {
  const { newKey, sign, validate, state, wait, close } = await provider();
  const old = await newKey("old");
  await validate(await sign(old.privateKey, { kid: "old" }));
  const { privateKey } = await newKey("new");
  const token = await sign(privateKey, { kid: "new" });
  await assert.rejects(validate(token), /unknown key/);
  assert.equal(state.reads, 1);
  await wait(jwksReloadIntervalMsMin);
  assert.equal((await validate(token)).user, "shop");
  const unknown = await sign(privateKey, { kid: "other" });
  await Promise.all([1, 2, 3].map(() => assert.rejects(validate(unknown), /unknown key/)));
  assert.equal(state.reads, 2);
  close();
});

test("cached signing keys stay in use while the JWKS endpoint is down, and the outage and the recovery are each logged once", async () => {
  const { newKey, sign, validate, state, lines, wait, close } = await provider();
  const { privateKey } = await newKey("one");
  await validate(await sign(privateKey, { kid: "one" }));
  state.isAway = true;
  await wait(62_000);
  assert.equal((await validate(await sign(privateKey, { kid: "one" }))).user, "shop");
  // After 100, 200, 400, 800 ms, and then each second.
  assert.equal(state.reads, 1 + 5);
  state.isAway = false;
  await wait(2000);
  assert.deepEqual(lines, [
    "The keys that verify tokens could not be loaded; the previous ones stay in effect until that succeeds: nobody answers",
    "The keys that verify tokens were reloaded successfully",
  ]);
  close();
});

test("an OAUTHBEARER token without a key id is verified with any matching key of the JWKS", async () => {
  const { newKey, sign, validate, close } = await provider();
  await newKey("");
  const { privateKey } = await newKey("");
  const curve = await newKey("", "ES256");
  assert.equal((await validate(await sign(privateKey, {}))).user, "shop");
  assert.equal((await validate(await sign(curve.privateKey, { alg: "ES256" }))).user, "shop");
  await assert.rejects(validate(await sign((await generateKeyPair("RS256")).privateKey, {})), /invalid signature/);
  close();
});
