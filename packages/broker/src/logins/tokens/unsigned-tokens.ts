/** Unsigned tokens, which anybody can create: for tests only. */
import type { UnsignedTokenValidationConfig } from "@samsa/metadata/configuration";
import { invalidTokenError, type ValidatedToken, validateJwtClaims } from "./token-claims.ts";

export function checkUnsignedToken(token: string, check: UnsignedTokenValidationConfig, nowMs: number): ValidatedToken {
  const [header = "", claims = "", signature] = token
    .split(".")
    .map((part) => Buffer.from(part, "base64url").toString());
  if (signature !== "" || !/"alg"\s*:\s*"none"/.test(header)) throw invalidTokenError("is signed, or cannot be parsed");
  return validateJwtClaims(claims, check, nowMs);
}
