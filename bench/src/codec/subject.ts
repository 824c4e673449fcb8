/**
 * The operations of each library in the codec benchmark. Frames have no length prefix when decoded, and have one when
 * encoded.
 */
import type { DecodedValueSink } from "./sink.ts";

export interface CodecUnderTest {
  readonly name: string;
  /** Rows for which the library has no code of its own: composed from its reader and writer. */
  readonly assembled: readonly RowName[];
  /** Decodes the frame and passes every field to the sink. */
  readonly decode: { readonly [Row in FrameName]: (frame: Buffer, sink: DecodedValueSink) => void | Promise<void> };
  /** Returns the complete frame of the sample, ready to be sent. */
  readonly encode: { readonly [Row in FrameName]: () => readonly Buffer[] | Promise<readonly Buffer[]> };
}

/** The newest versions that all libraries support: Metadata 6, Fetch 11, Produce 7. */
export type FrameName = "metadataResponse" | "fetchResponse" | "produceRequest";
export type RowName = `${"decode" | "encode"} ${FrameName}`;
export const versions = { metadataResponse: 6, fetchResponse: 11, produceRequest: 7 };
export const correlationId = 7;
export const clientId = "codec-bench";
