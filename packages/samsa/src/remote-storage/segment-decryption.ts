/**
 * Decrypts segments that Apache Kafka with Aiven's plug-in has encrypted: AES-256-GCM with a key for each segment, which
 * is encrypted with RSA-OAEP.
 */
import { constants, createDecipheriv, privateDecrypt } from "node:crypto";
import type { SegmentDecryptorFactory } from "@samsa/tiered";

const nonceBytes = 12;
const tagBytes = 16;

/** `privateKeys`: in PEM, by the names of the key pairs. */
export function createSegmentDecryption(privateKeys: ReadonlyMap<string, string>): SegmentDecryptorFactory {
  return ({ dataKey, aad }) => {
    const colon = dataKey.indexOf(":");
    const name = dataKey.slice(0, colon);
    const key = privateKeys.get(name);
    if (key === undefined) throw new Error(`there is no key pair ${name} in rsm.config.encryption.key.pairs`);
    const encrypted = Buffer.from(dataKey.slice(colon + 1), "base64");
    const segmentKey = privateDecrypt(
      { key, padding: constants.RSA_PKCS1_OAEP_PADDING, oaepHash: "sha3-512" },
      encrypted,
    );
    const authenticated = Buffer.from(aad, "base64");
    return (bytes) => {
      const decipher = createDecipheriv("aes-256-gcm", segmentKey, bytes.subarray(0, nonceBytes));
      decipher.setAAD(authenticated);
      decipher.setAuthTag(bytes.subarray(bytes.length - tagBytes));
      const content = bytes.subarray(nonceBytes, bytes.length - tagBytes);
      return Buffer.concat([decipher.update(content), decipher.final()]);
    };
  };
}
