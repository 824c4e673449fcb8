/**
 * The memory in which the kernels decode: the input at position 0, and the output behind it.
 *
 * Invariant: one workspace is reused, and never grows. Larger batches get their own, which the garbage collector frees.
 */
import { kernelsWasmBase64 } from "../generated/kernels-wasm.ts";
import * as javaScriptKernels from "./kernels/index.ts";
import { selectMemory } from "./kernels/primitives.ts";

/** Only pages that were written use physical memory. */
export const reusedMemoryBytes: number = 16 * 1024 * 1024;
/** The kernels read and write less than this beyond their input and output. */
const slackBytes = 128;
const wasmPageBytes = 64 * 1024;
/** Positions are signed 32-bit integers. */
const workspaceBytesMax = 2 ** 31 - wasmPageBytes;

type Kernels = typeof javaScriptKernels;

/** The part of the standard's API that is used here; the types of Node lack it. */
declare const WebAssembly: {
  Memory: new (pages: { initial: number; maximum: number }) => { readonly buffer: ArrayBuffer };
  Module: new (code: Uint8Array) => object;
  Instance: new (module: object, imports: object) => { readonly exports: Kernels };
};

export interface Workspace {
  readonly bytes: Buffer;
  readonly kernels: Kernels;
  /** Only for the kernels in JavaScript. */
  readonly view: DataView | undefined;
}

let compiled: object | undefined;
let reused: Workspace | undefined;

/** Returns the position of the output for this input. */
export function outputPosition(input: Buffer): number {
  return input.length + slackBytes;
}

/** Returns the largest output that a workspace can have for this input. */
export function outputCapacity(input: Buffer): number {
  return workspaceBytesMax - outputPosition(input) - slackBytes;
}

/** Returns a workspace with a copy of `input`, valid until the next call. */
export function loadWorkspace(input: Buffer, outputBytes: number): Workspace {
  const sizeInBytes = outputPosition(input) + outputBytes + slackBytes;
  reused ??= createWorkspace(reusedMemoryBytes);
  const workspace = sizeInBytes <= reusedMemoryBytes ? reused : createWorkspace(sizeInBytes);
  if (workspace.view !== undefined) selectMemory(workspace.view);
  workspace.bytes.set(input);
  return workspace;
}

function createWorkspace(sizeInBytes: number): Workspace {
  try {
    const pages = Math.ceil(sizeInBytes / wasmPageBytes);
    compiled ??= new WebAssembly.Module(Buffer.from(kernelsWasmBase64, "base64"));
    const memory = new WebAssembly.Memory({ initial: pages, maximum: pages });
    const { exports } = new WebAssembly.Instance(compiled, { env: { memory } });
    return { bytes: Buffer.from(memory.buffer), kernels: exports, view: undefined };
  } catch {
    // A page's Content Security Policy, `--jitless`, a processor without SIMD, or a limit on the address space.
    const memory = new ArrayBuffer(sizeInBytes);
    return { bytes: Buffer.from(memory), kernels: javaScriptKernels, view: new DataView(memory) };
  }
}
