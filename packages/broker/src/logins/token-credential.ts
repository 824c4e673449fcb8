/** The SCRAM credentials of a delegation token: its id is the user name, and its base64 secret the password. */
import { pbkdf2Sync } from "node:crypto";
import type { Random } from "@samsa/env";
import { delegationTokenHmac, deriveScramKeys, type ScramHash, scramIterationRange } from "@samsa/metadata";
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";
import type { UserScramCredentialRecord } from "@samsa/protocol/messages/user-scram-credential-record";

const saltBytes = 24;

/**
 * Cached by token and mechanism. Hashing a secret takes milliseconds, and many clients may log in with the same token
 * at once.
 */
const known = new WeakMap<DelegationTokenRecord, Map<number, UserScramCredentialRecord>>();

export function delegationTokenCredential(
  token: DelegationTokenRecord,
  { mechanism, hash }: { readonly mechanism: number; readonly hash: ScramHash },
  { secretKey, random }: { readonly secretKey: string; readonly random: Random },
): UserScramCredentialRecord {
  const credentials = known.get(token) ?? new Map<number, UserScramCredentialRecord>();
  known.set(token, credentials);
  const credential = credentials.get(mechanism) ?? derive();
  credentials.set(mechanism, credential);
  return credential;

  function derive(): UserScramCredentialRecord {
    const { min: iterations } = scramIterationRange;
    const salt = random.bytes(saltBytes);
    const password = delegationTokenHmac(secretKey, token.tokenId).toString("base64");
    const keys = deriveScramKeys(hash, pbkdf2Sync(password, salt, iterations, hash.bytes, hash.digest));
    return { name: token.tokenId, mechanism, iterations, salt, ...keys };
  }
}
