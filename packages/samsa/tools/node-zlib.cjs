/** Replaces `node:zlib` in the packages. The function is injected from shims.mjs. */
module.exports = loadZlibWithZstdErrors();
