/**
 * The operations of the kernels in JavaScript. For WebAssembly the generator replaces this file by single instructions
 * (`generator/kernels-file.ts`), so a kernel must be valid both as TypeScript and as AssemblyScript.
 */
export type i32 = number;

let memory: DataView = new DataView(new ArrayBuffer(0));

export function selectMemory(view: DataView): void {
  memory = view;
}

export function load8(at: i32): i32 {
  return memory.getUint8(at);
}

export function load16(at: i32): i32 {
  return memory.getUint16(at, true);
}

export function load32(at: i32): i32 {
  return memory.getInt32(at, true);
}

export function store8(at: i32, value: i32): void {
  memory.setUint8(at, value);
}

/** If the ranges overlap, only the bytes from below `to` are defined. */
export function copy16(to: i32, from: i32): void {
  for (let index = 0; index < 16; index += 4) memory.setInt32(to + index, memory.getInt32(from + index, true), true);
}

/** Like `copy16` for the first half, and then for the second. */
export function copy32(to: i32, from: i32): void {
  copy16(to, from);
  copy16(to + 16, from + 16);
}

export function multiply(a: i32, b: i32): i32 {
  return Math.imul(a, b);
}
