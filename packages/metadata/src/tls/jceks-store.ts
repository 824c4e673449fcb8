/**
 * JCEKS, Java's key store before PKCS12: the same layout as JKS, but with private keys encrypted with a non-standard
 * variant of MD5 and triple DES that no library supports.
 */
import { createDecipheriv, createHash } from "node:crypto";
import forge from "node-forge";
import { type KeyStoreContent, KeyStoreError } from "./store-content.ts";

const digestBytes = 20;
const keyTag = 1;
const certificateTag = 2;

export function readJceks(bytes: Buffer, password: string, keyPassword = password): KeyStoreContent {
  const content = bytes.subarray(0, -digestBytes);
  const digest = createHash("sha1").update(utf16(password)).update("Mighty Aphrodite").update(content).digest();
  if (password !== "" && !digest.equals(bytes.subarray(-digestBytes))) throw new KeyStoreError("its password is wrong");
  const reader = new StoreReader(content);
  // Magic number and version.
  reader.skip(8);
  const count = reader.int();
  const certificates: string[] = [];
  let key: string | undefined;
  for (let entry = 0; entry < count; entry++) {
    const tag = reader.int();
    if (tag !== keyTag && tag !== certificateTag)
      throw new KeyStoreError("it contains a secret key, which only Java can read: remove it from the store");
    reader.text();
    // The entry's creation date.
    reader.skip(8);
    if (tag === keyTag) key ??= pem("PRIVATE KEY", decrypted(reader.bytes(), keyPassword));
    for (let chain = tag === keyTag ? reader.int() : 1; chain > 0; chain--) {
      // The certificate's type, always X.509.
      reader.text();
      certificates.push(pem("CERTIFICATE", reader.bytes()));
    }
  }
  return { key, certificates };
}

class StoreReader {
  readonly #content: Buffer;
  #at = 0;

  constructor(content: Buffer) {
    this.#content = content;
  }

  skip(length: number): Buffer {
    this.#at += length;
    if (this.#at > this.#content.length) throw new KeyStoreError("it is truncated");
    return this.#content.subarray(this.#at - length, this.#at);
  }

  int(): number {
    return this.skip(4).readUInt32BE(0);
  }

  bytes(): Buffer {
    return this.skip(this.int());
  }

  text(): Buffer {
    return this.skip(this.skip(2).readUInt16BE(0));
  }
}

/** PBEWithMD5AndTripleDES: each half of the salt gives half of the key and of the initialization vector. */
function decrypted(info: Buffer, password: string): Buffer {
  const parsed = forge.asn1.fromDer(info.toString("latin1"));
  const [salt, rounds, encrypted] = [valueAt(parsed, 0, 1, 0), valueAt(parsed, 0, 1, 1), valueAt(parsed, 1)];
  const halves = halvesOf(salt);
  const count = rounds.readUIntBE(0, rounds.length);
  const derived = Buffer.concat(halves.map((half) => hashed(half, Buffer.from(password, "latin1"), count)));
  const cipher = createDecipheriv("des-ede3-cbc", derived.subarray(0, 24), derived.subarray(24, 32));
  try {
    return Buffer.concat([cipher.update(encrypted), cipher.final()]);
  } catch {
    throw new KeyStoreError("ssl.key.password is wrong for its private key");
  }
}

/** Returns the bytes of a nested ASN.1 value, by its index at each level. */
function valueAt(node: forge.asn1.Asn1, ...indexes: readonly number[]): Buffer {
  const [index, ...further] = indexes;
  if (index === undefined) return Buffer.from(typeof node.value === "string" ? node.value : "", "latin1");
  const inner = typeof node.value === "string" ? undefined : node.value[index];
  if (inner === undefined) throw new KeyStoreError("its private key has an unsupported format");
  return valueAt(inner, ...further);
}

/** Equal halves would give equal keys, so Java modifies the first one. */
function halvesOf(salt: Buffer): [Buffer, Buffer] {
  const first = Buffer.from(salt.subarray(0, 4));
  const second = salt.subarray(4, 8);
  if (!first.equals(second)) return [first, second];
  const [a = 0, b = 0, , d = 0] = first;
  return [Buffer.from([d, a, b, d]), second];
}

function hashed(start: Buffer, password: Buffer, rounds: number): Buffer {
  let hash = start;
  for (let round = 0; round < rounds; round++) hash = createHash("md5").update(hash).update(password).digest();
  return hash;
}

function utf16(text: string): Buffer {
  return Buffer.from(text, "utf16le").swap16();
}

function pem(type: string, der: Buffer): string {
  const lines = der.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${type}-----\n${lines.join("\n")}\n-----END ${type}-----`;
}
