/** Verifies tokens for all listeners of a node. Listeners with the same source of keys share them. */
import type { World } from "@samsa/env";
import type { SignedTokenCheck, TokenCheck } from "@samsa/metadata/configuration";
import type { PublicKeys } from "./signed-tokens.ts";
import { invalidTokenError, type TokenValidator, type ValidatedToken, validateClaims } from "./token-claims.ts";
import { type JwksLoader, TokenKeys } from "./token-keys.ts";
import { checkUnsignedToken } from "./unsigned-tokens.ts";

export class TokenChecks {
  readonly #world: World;
  readonly #read: JwksLoader;
  readonly #keys = new Map<string, TokenKeys<PublicKeys>>();

  constructor(world: World, read: JwksLoader) {
    this.#world = world;
    this.#read = read;
  }

  /** Starts loading the keys. */
  checkBy(check: TokenCheck): TokenValidator {
    const { clock } = this.#world;
    if (check.kind === "unsigned") return (token) => checkUnsignedToken(token, check, clock.nowMs());
    const keys = this.#keysOf(check);
    return (token) => this.#checkSigned(token, check, keys);
  }

  close(): void {
    for (const keys of this.#keys.values()) keys.close();
  }

  async #checkSigned(token: string, check: SignedTokenCheck, keys: TokenKeys<PublicKeys>): Promise<ValidatedToken> {
    const { verifiedPayload } = await import("./signed-tokens.ts");
    const signedBy = async (known: PublicKeys | undefined) =>
      known === undefined ? undefined : verifiedPayload(token, known);
    const text = (await signedBy(await keys.current())) ?? (await signedBy(await keys.renewed()));
    if (text === undefined) throw invalidTokenError("is signed with an unknown key");
    return validateClaims(text, { ...check, needsIssuedAt: true }, this.#world.clock.nowMs());
  }

  #keysOf({ keys: endpoint }: SignedTokenCheck): TokenKeys<PublicKeys> {
    const id = JSON.stringify([endpoint, ...endpoint.tls]);
    const known = this.#keys.get(id);
    if (known !== undefined) return known;
    const { clock, logger } = this.#world;
    const parse = async (text: string) => (await import("./signed-tokens.ts")).parseKeys(text);
    const keys = new TokenKeys({ clock, logger: logger.child("Logins"), endpoint, read: this.#read, parse });
    this.#keys.set(id, keys);
    return keys;
  }
}

/** Warnings about settings that the operator has probably forgotten. */
export function tokenSettingsWarnings(check: TokenCheck): readonly string[] {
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
