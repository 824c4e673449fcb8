/**
 * Verifies the signatures of tokens. Only this file needs the library jose; it is loaded with the first listener that
 * accepts such tokens.
 *
 * Invariant: only public keys are accepted, with the algorithms that they were made for. So nobody can use a public key
 * as the secret of another algorithm, or omit the signature.
 */
import { toError } from "@samsa/env";
import { type CompactVerifyGetKey, compactVerify, createLocalJWKSet, errors } from "jose";
import { invalidTokenError } from "./token-claims.ts";

const algorithms = [
  ...["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"],
  ...["ES256", "ES384", "ES512", "EdDSA", "Ed25519"],
];

export type JwksPublicKeys = CompactVerifyGetKey;

/** `text`: a JSON Web Key Set. Throws if it is invalid. */
export function parseJwks(text: string): JwksPublicKeys {
  return createLocalJWKSet(JSON.parse(text));
}

/**
 * Returns the payload of a token that one of these keys has signed; undefined if the key that it names is missing.
 * Rejects with `LoginRefusedError`.
 */
export async function verifyJwtSignature(token: string, keys: JwksPublicKeys): Promise<string | undefined> {
  try {
    return textOf(await compactVerify(token, keys, { algorithms }));
  } catch (error) {
    if (error instanceof errors.JWKSNoMatchingKey) return undefined;
    if (error instanceof errors.JWKSMultipleMatchingKeys) return signedByOneOf(token, error);
    throw refusal(error);
  }
}

/** A token without a key id may be signed by any matching key. */
async function signedByOneOf(token: string, keys: errors.JWKSMultipleMatchingKeys): Promise<string> {
  let failure: unknown;
  for await (const key of keys) {
    try {
      return textOf(await compactVerify(token, key, { algorithms }));
    } catch (error) {
      failure = error;
    }
  }
  throw refusal(failure);
}

function textOf({ payload }: { readonly payload: Uint8Array }): string {
  return Buffer.from(payload).toString("utf8");
}

function refusal(error: unknown): Error {
  if (error instanceof errors.JWSSignatureVerificationFailed) return invalidTokenError("has an invalid signature");
  if (error instanceof errors.JOSEAlgNotAllowed) return invalidTokenError("is not signed with a public-key algorithm");
  if (error instanceof errors.JOSEError) return invalidTokenError("cannot be parsed");
  return toError(error);
}
