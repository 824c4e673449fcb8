/** Replaces `node:zlib` in the packages. The function is injected from shims.mjs. */
// @ts-expect-error Only esbuild knows the injected name.
module.exports = loadZlibWithZstdErrors();
