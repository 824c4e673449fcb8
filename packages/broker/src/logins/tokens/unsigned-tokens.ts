/** Unsigned tokens, which anybody can create: for tests only. */
import type { UnsignedTokenCheck } from "@samsa/metadata/configuration";
import { invalidTokenError, type ValidatedToken, validateClaims } from "./token-claims.ts";

export function checkUnsignedToken(token: string, check: UnsignedTokenCheck, nowMs: number): ValidatedToken {
  const [header = "", claims = "", signature] = token
    .split(".")
    .map((part) => Buffer.from(part, "base64url").toString());
  if (signature !== "" || !/"alg"\s*:\s*"none"/.test(header)) throw invalidTokenError("is signed, or cannot be parsed");
  return validateClaims(claims, check, nowMs);
}
