/**
 * SCRAM credentials (RFC 5802) as stored in the metadata log: what a node needs to verify a client's password, and to
 * prove to the client that it knows the credential.
 */
import { createHash, createHmac } from "node:crypto";
import type { SecurityImage } from "../image/security-image.ts";

export interface ScramHash {
  readonly name: "SCRAM-SHA-256" | "SCRAM-SHA-512";
  readonly digest: "sha256" | "sha512";
  readonly bytes: number;
}

/** By the mechanism's number in requests and records. */
export const scramHashes: ReadonlyMap<number, ScramHash> = new Map([
  [1, { name: "SCRAM-SHA-256", digest: "sha256", bytes: 32 }],
  [2, { name: "SCRAM-SHA-512", digest: "sha512", bytes: 64 }],
]);

/** Valid iteration counts for hashing a password. */
export const scramIterationRange = { min: 4096, max: 16_384 } as const;

export function scramHmac({ digest }: ScramHash, key: Buffer, text: string): Buffer {
  return createHmac(digest, key).update(text).digest();
}

export function deriveScramStoredKey({ digest }: ScramHash, clientKey: Buffer): Buffer {
  return createHash(digest).update(clientKey).digest();
}

/** Derives the stored keys from the salted password. */
export function deriveScramKeys(hash: ScramHash, saltedPassword: Buffer): { storedKey: Buffer; serverKey: Buffer } {
  return {
    storedKey: deriveScramStoredKey(hash, scramHmac(hash, saltedPassword, "Client Key")),
    serverKey: scramHmac(hash, saltedPassword, "Server Key"),
  };
}

/** The numbers of the mechanisms for which the user has a credential. */
export function scramMechanismsOf(security: SecurityImage, user: string): number[] {
  return [...scramHashes.keys()].filter((mechanism) => security.scramCredential(mechanism, user) !== undefined);
}
