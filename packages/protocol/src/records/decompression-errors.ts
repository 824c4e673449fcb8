/** The errors for invalid and for too large compressed data, with the same wording for every codec. */
import { ProtocolError } from "../protocol-error.ts";

/** The data may be valid, but is larger than the caller allows. */
export class DecompressedSizeError extends ProtocolError {}

export function decompressedSizeError(codec: string, bytesMax: number): DecompressedSizeError {
  return new DecompressedSizeError("", `${codec} data decompresses to more than ${bytesMax} bytes`);
}

export function malformedCompressedDataError(codec: string, reason: string): ProtocolError {
  return new ProtocolError("", `${codec} data is malformed: ${reason}`);
}
