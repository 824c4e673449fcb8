/** Verifies tokens for all listeners of a node. Listeners with the same source of keys share them. */
import type { World } from "@samsa/env";
import type { SignedTokenValidationConfig, TokenValidationConfig } from "@samsa/metadata/configuration";
import type { JwksPublicKeys } from "./signed-tokens.ts";
import { invalidTokenError, type TokenValidator, type ValidatedToken, validateJwtClaims } from "./token-claims.ts";
import { JwksKeyCache, type JwksLoader } from "./token-keys.ts";
import { checkUnsignedToken } from "./unsigned-tokens.ts";

export class OauthTokenValidators {
  readonly #world: World;
  readonly #read: JwksLoader;
  readonly #keys = new Map<string, JwksKeyCache<JwksPublicKeys>>();

  constructor(world: World, read: JwksLoader) {
    this.#world = world;
    this.#read = read;
  }

  /** Starts loading the keys. */
  checkBy(check: TokenValidationConfig): TokenValidator {
    const { clock } = this.#world;
    if (check.kind === "unsigned") return (token) => checkUnsignedToken(token, check, clock.nowMs());
    const keys = this.#keysOf(check);
    return (token) => this.#checkSigned(token, check, keys);
  }

  close(): void {
    for (const keys of this.#keys.values()) keys.close();
  }

  async #checkSigned(
    token: string,
    check: SignedTokenValidationConfig,
    keys: JwksKeyCache<JwksPublicKeys>,
  ): Promise<ValidatedToken> {
    const { verifyJwtSignature: verifiedPayload } = await import("./signed-tokens.ts");
    const signedBy = async (known: JwksPublicKeys | undefined) =>
      known === undefined ? undefined : verifiedPayload(token, known);
    const text = (await signedBy(await keys.current())) ?? (await signedBy(await keys.renewed()));
    if (text === undefined) throw invalidTokenError("is signed with an unknown key");
    return validateJwtClaims(text, { ...check, needsIssuedAt: true }, this.#world.clock.nowMs());
  }

  #keysOf({ keys: endpoint }: SignedTokenValidationConfig): JwksKeyCache<JwksPublicKeys> {
    const id = JSON.stringify([endpoint, ...endpoint.tls]);
    const known = this.#keys.get(id);
    if (known !== undefined) return known;
    const { clock, logger } = this.#world;
    const parse = async (text: string) => (await import("./signed-tokens.ts")).parseJwks(text);
    const keys = new JwksKeyCache({ clock, logger: logger.child("Logins"), endpoint, read: this.#read, parse });
    this.#keys.set(id, keys);
    return keys;
  }
}

/** Warnings about settings that the operator has probably forgotten. */
export function tokenSettingsWarnings(check: TokenValidationConfig): readonly string[] {
  if (check.kind === "unsigned")
    return ["unsigned tokens are accepted, so anybody can log in as any user; use this only for tests"];
  const { issuer, audiences } = check;
  return [
    ...(issuer === undefined ? ["sasl.oauthbearer.expected.issuer is not set: tokens of any issuer are accepted"] : []),
    ...(audiences.length === 0
      ? ["sasl.oauthbearer.expected.audience is not set: tokens with an audience are rejected"]
      : []),
  ];
}
