/** The errors for invalid and for too large compressed data, with the same wording for every codec. */
import { ProtocolError } from "../protocol-error.ts";
import { invalidDistance, truncatedBlock } from "./kernels/block-errors.ts";

/** The data may be valid, but is larger than the caller allows. */
export class DecompressedSizeError extends ProtocolError {}

export function decompressedSizeError(codec: string, bytesMax: number): DecompressedSizeError {
  return new DecompressedSizeError("", `${codec} data decompresses to more than ${bytesMax} bytes`);
}

export function malformedCompressedDataError(codec: string, reason: string): ProtocolError {
  return new ProtocolError("", `${codec} data is malformed: ${reason}`);
}

/** `result` is what a kernel returned for the block. */
export function malformedBlockError(codec: string, result: number): ProtocolError {
  if (result === truncatedBlock) return malformedCompressedDataError(codec, "a block is truncated");
  if (result === invalidDistance) return malformedCompressedDataError(codec, "a match is out of bounds");
  return malformedCompressedDataError(codec, "invalid block length");
}
