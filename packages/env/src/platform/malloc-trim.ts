/** glibc keeps the pages of freed buffers while any later one is in use. So a process stays at the size of its peak. */
import { withoutExperimentalWarning } from "./experimental.ts";

/** Returns a function that gives these pages back to the system; undefined without glibc or `node:ffi`. */
export function loadMallocTrim(): (() => void) | undefined {
  if (process.platform !== "linux") return undefined;
  try {
    const { functions: libc } = withoutExperimentalWarning(() =>
      process.getBuiltinModule("node:ffi").dlopen(null, { malloc_trim: { arguments: ["u64"], return: "i32" } }),
    );
    return () => void libc.malloc_trim(0n);
  } catch {
    return undefined;
  }
}
