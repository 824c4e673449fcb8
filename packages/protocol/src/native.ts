/**
 * The native modules. Each is loaded when it is first used, because loading all of them would delay every start by
 * about 20 ms. If a module has no binary for the platform or is not installed, the callers use TypeScript
 * instead. Only for Node; browsers have other implementations of `#crc32c` and `#compression`.
 */
// biome-ignore lint/style/noRestrictedImports: compression is synchronous, and only require() loads synchronously on first use
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);

/** Returns undefined if the module cannot be loaded, which is tried only once. */
export const loadNativeCrc32 = lazy<typeof import("@node-rs/crc32")>("@node-rs/crc32");
export const loadNativeSnappy = lazy<typeof import("snappy")>("snappy");
export const loadNativeLz4 = lazy<typeof import("lz4-napi")>("lz4-napi");

function lazy<T>(name: string): () => T | undefined {
  let isRequested = false;
  let module: T | undefined;
  return () => {
    if (isRequested) return module;
    isRequested = true;
    try {
      module = require(name) as T;
    } catch {
      // There is no binary for this platform, or optional dependencies were not installed.
    }
    return module;
  };
}
