/**
 * Proves to the broker that the client knows the password, without sending it, and verifies that the broker knows it
 * too (RFC 5802).
 *
 * Invariant: the client accepts only a valid signature of the broker.
 */
import { webcrypto } from "node:crypto";
import { KafkaError } from "../../kafka-error.ts";
import type { PasswordLogin, SaslConversation } from "./authenticator.ts";

const nonceBytes = 24;
/** A lower number of iterations is a misconfiguration, or an attempt to guess the password from the client's proof. */
const iterationsMin = 4096;
const iterationsMax = 10_000_000;
/** "n,," in base64: there is no channel binding. */
const header = "biws";

type Digest = "SHA-256" | "SHA-512";

/** Returns the salted password, from which the proofs of both sides are computed. */
export async function deriveSaltedPassword(
  password: string,
  salt: Uint8Array,
  iterations: number,
  hash: Digest,
): Promise<Buffer> {
  const { subtle } = webcrypto;
  const key = await subtle.importKey("raw", bytesOf(password), "PBKDF2", false, ["deriveBits"]);
  const bits = hash === "SHA-512" ? 512 : 256;
  return Buffer.from(
    await subtle.deriveBits({ name: "PBKDF2", hash, salt: new Uint8Array(salt), iterations }, key, bits),
  );
}

export function startScramConversation({ mechanism, username, password, tokenAuth }: PasswordLogin): SaslConversation {
  // Browsers have it only where nobody can change the page on its way.
  if (webcrypto.subtle === undefined)
    throw failed("SCRAM needs the Web Crypto API, which browsers only provide on https:// or localhost");
  const hash = mechanism === "SCRAM-SHA-512" ? "SHA-512" : "SHA-256";
  const nonce = Buffer.from(webcrypto.getRandomValues(new Uint8Array(nonceBytes))).toString("base64");
  const extension = tokenAuth === true ? ",tokenauth=true" : "";
  const first = `n=${username.replaceAll("=", "=3D").replaceAll(",", "=2C")},r=${nonce}${extension}`;
  let signature: string | undefined;
  let step = 0;

  const prove = async (received: string): Promise<Buffer> => {
    const { r: whole = "", s: salt = "", i: iterations = "" } = attributesOf(received);
    const count = Number(iterations);
    if (!whole.startsWith(nonce) || whole === nonce)
      throw failed("the broker's SCRAM nonce does not extend the client's nonce");
    if (!(count >= iterationsMin && count <= iterationsMax))
      throw failed(`the broker requests ${iterations} iterations; expected ${iterationsMin} to ${iterationsMax}`);
    const hmac = async (bytes: Uint8Array, text: string): Promise<Buffer> => {
      const key = await webcrypto.subtle.importKey("raw", new Uint8Array(bytes), { name: "HMAC", hash }, false, [
        "sign",
      ]);
      return Buffer.from(await webcrypto.subtle.sign("HMAC", key, bytesOf(text)));
    };
    const salted = await deriveSaltedPassword(password, Buffer.from(salt, "base64"), count, hash);
    const clientKey = await hmac(salted, "Client Key");
    const withoutProof = `c=${header},r=${whole}`;
    const authMessage = `${first},${received},${withoutProof}`;
    const storedKey = await webcrypto.subtle.digest(hash, new Uint8Array(clientKey));
    const clientSignature = await hmac(new Uint8Array(storedKey), authMessage);
    const serverKey = await hmac(salted, "Server Key");
    signature = (await hmac(serverKey, authMessage)).toString("base64");
    const proof = clientKey.map((byte, index) => byte ^ (clientSignature[index] as number));
    return Buffer.from(`${withoutProof},p=${Buffer.from(proof).toString("base64")}`);
  };

  return (received) => {
    switch (step++) {
      case 0:
        return Buffer.from(`n,,${first}`);
      case 1:
        return prove(received.toString("utf8"));
      default:
        // The signature is valid once, so the time of the comparison reveals nothing.
        if (signature === undefined || attributesOf(received.toString("utf8")).v !== signature)
          throw failed("the broker's SCRAM server signature is invalid");
        return undefined;
    }
  };
}

function bytesOf(text: string): Uint8Array<ArrayBuffer> {
  return new Uint8Array(Buffer.from(text));
}

function attributesOf(message: string): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(message.split(",").map((part) => [part.slice(0, 1), part.slice(2)]));
}

function failed(reason: string): KafkaError {
  return new KafkaError("SASL_AUTHENTICATION_FAILED", reason);
}
