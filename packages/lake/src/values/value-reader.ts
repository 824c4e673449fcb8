/** Decodes the values of records. */
import type { RawRecord } from "@samsa/client/internals";
import type { DecodedRecord } from "../columns/decoded-record.ts";

export type DecodedValue = Pick<DecodedRecord, "fields" | "types" | "expected" | "hasSchema" | "isTombstone" | "text">;

export interface ValueReader {
  /** Whether it decodes records whose schemas are in a registry. */
  readonly hasRegistry: boolean;
  /** Returns a promise if something must be fetched before `decode`. */
  prepare(record: RawRecord): Promise<void> | undefined;
  decode(record: RawRecord): DecodedValue;
}
