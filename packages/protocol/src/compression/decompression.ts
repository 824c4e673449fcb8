/** Decompresses the records of batches, under the name `#decompression`. Web pages load the codecs when they need them. */

export { decompress } from "./compression.ts";

/** The part of a fetch response that is used here. */
export interface FetchResponseBatches {
  readonly responses: readonly { readonly partitions: readonly { readonly records: Buffer | null }[] }[];
}

/** Returns undefined: all codecs are loaded. */
export function loadCodecs(_response: FetchResponseBatches): Promise<unknown> | undefined {
  return undefined;
}
