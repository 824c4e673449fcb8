/** Distinguishes records at the same offset of a topic, which a data directory has if it is restored from an older copy. */
import { crc32c } from "@samsa/protocol/records";
import type { OpenSink, SinkRecord } from "../index.ts";

/** The worker adds a fingerprint to the records of such a sink. This is not public. */
export interface FingerprintingSink extends OpenSink {
  readonly needsFingerprints?: boolean;
}

/** Takes the record as Kafka has it, so that converters and transforms do not change the result. */
export function computeRecordFingerprint(timestampMs: number, key: Buffer | null, value: Buffer | null): string {
  let checksum = crc32c(Buffer.from(`${timestampMs} ${key?.length} `));
  for (const bytes of [key, value]) if (bytes !== null) checksum = crc32c(bytes, checksum);
  return checksum.toString(16);
}

export const fingerprintOfSinkRecord = (record: SinkRecord & { readonly fingerprint?: string }): string | undefined =>
  record.fingerprint;

/** Returns the id followed by the fingerprint of its records, if they have any. */
export function appendFingerprint(id: string, fingerprints: readonly (string | undefined)[]): string {
  if (fingerprints.every((each) => each === undefined)) return id;
  return `${id}~${fingerprints.length === 1 ? fingerprints[0] : crc32c(Buffer.from(fingerprints.join())).toString(16)}`;
}
