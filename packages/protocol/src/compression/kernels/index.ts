/**
 * The exports of the WebAssembly module. Their arguments are positions in its memory.
 *
 * Invariant: the memory contains earlier batches, but a kernel's output depends only on its own input.
 */
export { decodeLz4Block } from "./lz4-block.ts";
export { decodeSnappyBlock } from "./snappy-block.ts";
export { xxHash32 } from "./xxhash32.ts";
