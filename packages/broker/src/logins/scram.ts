/**
 * Logins with SCRAM (RFC 5802): each side proves that it knows the password without sending it.
 *
 * Invariant: a login of an unknown user gets the same responses as one of an existing user, and fails where a wrong
 * password fails.
 *
 * A delegation token can log in too (`tokenauth=true`): its id is the user name. Whoever proves its secret is
 * authenticated as its owner.
 */
import { timingSafeEqual } from "node:crypto";
import type { World } from "@samsa/env";
import {
  deriveScramStoredKey,
  isTokenExpired,
  parsePrincipal,
  type ScramHash,
  scramHashes,
  scramHmac,
  scramIterationRange,
} from "@samsa/metadata";
import type { SecurityImage } from "@samsa/metadata/image";
import type { DelegationTokenRecord } from "@samsa/protocol/messages/delegation-token-record";
import { checkAuthorizationId, LoginRefusedError, type SaslConversation } from "./conversation.ts";
import { delegationTokenCredential } from "./token-credential.ts";

type Credential = Exclude<ReturnType<SecurityImage["scramCredential"]>, undefined>;

const nonceBytes = 24;
/** Groups: header, the part of the message to sign, name, nonce, extensions. */
const clientFirst = /^(n,(?:a=([^,]*))?,)((?:m=[^,]*,)?n=([^,]*),r=([^,]+)(,.*)?)$/s;
const clientFinal = /^(c=([^,]*),r=([^,]*)(?:,[^,]*)*),p=([^,]*)$/s;
/** The number of users whose keys derive the salts of unknown users: no attacker knows the keys of that many. */
const saltMakers = 8;

interface Offer {
  readonly credential: Credential;
  /** Why the login must fail; undefined for an existing user. */
  readonly missing: string | undefined;
  readonly token: DelegationTokenRecord | undefined;
  /** The nonces that the last message may have. librdkafka before 2.6.1 repeats its own part. */
  readonly nonces: readonly string[];
  readonly header: string;
  /** The messages so far, as both sides sign them. */
  readonly transcript: string;
}

export interface ScramCredentialSource {
  readonly security: SecurityImage;
  /** `delegation.token.secret.key`; if undefined, nobody can log in with a token. */
  readonly secretKey: string | undefined;
  readonly world: Pick<World, "random" | "clock">;
}

export function createScramConversation(
  mechanism: "SCRAM-SHA-256" | "SCRAM-SHA-512",
  { security, secretKey, world: { random, clock } }: ScramCredentialSource,
): SaslConversation {
  const [code = 0, hash] = [...scramHashes].find(([, { name }]) => name === mechanism) ?? [];
  if (hash === undefined) throw new TypeError(`${mechanism} is not a SCRAM mechanism`);
  let offer: Offer | undefined;

  const tokenAt = (id: string) => {
    if (secretKey === undefined)
      throw new LoginRefusedError("delegation tokens require delegation.token.secret.key on this node");
    const token = security.delegationTokens.get(id);
    const credential = token && delegationTokenCredential(token, { mechanism: code, hash }, { secretKey, random });
    return { token, credential };
  };

  const begin = (received: string): Buffer => {
    const [, header = "", identity = "", bare = "", name = "", clientNonce = "", extensions = ""] =
      clientFirst.exec(received) ?? [];
    if (header === "") throw unreadable();
    const user = userOf(name);
    checkAuthorizationId(userOf(identity), user);
    const isToken = extensions.split(",").includes("tokenauth=true");
    const { token, credential: known } = isToken
      ? tokenAt(user)
      : { token: undefined, credential: security.scramCredential(code, user) };
    const missing = isToken ? "unknown delegation token" : "unknown user";
    const credential = known ?? imagined(security, code, user, hash);
    const nonce = clientNonce + random.bytes(nonceBytes).toString("base64");
    const response = `r=${nonce},s=${credential.salt.toString("base64")},i=${credential.iterations}`;
    offer = {
      credential,
      missing: known === undefined ? missing : undefined,
      token,
      nonces: [nonce, clientNonce + nonce],
      header,
      transcript: `${bare},${response}`,
    };
    return Buffer.from(response);
  };

  const finish = (received: string, { credential, missing, token, nonces, header, transcript }: Offer) => {
    const [, unproved = "", binding = "", theirNonce = "", proof = ""] = clientFinal.exec(received) ?? [];
    const isBound = Buffer.from(binding, "base64").equals(Buffer.from(header));
    if (!nonces.includes(theirNonce) || !isBound) throw unreadable();
    const signed = `${transcript},${unproved}`;
    const signature = scramHmac(hash, credential.storedKey, signed);
    const given = Buffer.from(proof, "base64");
    if (given.length !== signature.length) throw unreadable();
    const clientKey = Buffer.from(given.map((byte, index) => byte ^ (signature[index] ?? 0)));
    const isRight = timingSafeEqual(deriveScramStoredKey(hash, clientKey), credential.storedKey);
    if (missing !== undefined) throw new LoginRefusedError(missing);
    if (!isRight) throw new LoginRefusedError(`wrong password for ${credential.name}`);
    const proved = scramHmac(hash, credential.serverKey, signed).toString("base64");
    const response = Buffer.from(`v=${proved}`);
    if (token === undefined) return { response, user: credential.name };
    if (isTokenExpired(token, clock.nowMs()))
      throw new LoginRefusedError(`delegation token ${token.tokenId} has expired`);
    const { principalName: user } = parsePrincipal(token.owner);
    return { response, user, endsMs: Number(token.expirationTimestamp), isToken: true };
  };

  return (received) => {
    const text = received.toString("utf8");
    return offer === undefined ? { response: begin(text) } : finish(text, offer);
  };
}

function unreadable(): LoginRefusedError {
  return new LoginRefusedError("invalid SCRAM message");
}

/** Decodes a name, in which commas and equal signs are escaped. */
function userOf(name: string): string {
  if (/=(?!2C|3D)/.test(name)) throw unreadable();
  return name.replaceAll("=2C", ",").replaceAll("=3D", "=");
}

/**
 * Credentials for an unknown user: the same each time and on each node. The salt has the form of that of the next user
 * in alphabetical order, since salts made by Kafka's tools are letters and digits.
 */
function imagined(security: SecurityImage, mechanism: number, name: string, hash: ScramHash): Credential {
  const { scramCredentials } = security;
  const [next] = scramCredentials.entriesFrom(`${mechanism}:${name}`);
  const [first] = scramCredentials;
  const { salt: model = Buffer.alloc(nonceBytes, 255), iterations = scramIterationRange.min } =
    (next ?? first)?.[1] ?? {};
  const keys: Buffer[] = [];
  for (const { serverKey } of scramCredentials.values()) if (keys.push(serverKey) === saltMakers) break;
  const made = scramHmac(hash, Buffer.concat(keys), `${mechanism}:${name}`);
  const isText = /^[0-9a-z]*$/.test(model.toString("latin1"));
  const salt = isText ? Buffer.from([...made].map((byte) => (byte % 36).toString(36)).join("")) : made;
  return { name, mechanism, iterations, salt: salt.subarray(0, model.length), storedKey: made, serverKey: made };
}
