/**
 * The replacements of the native modules. This test has its own process, because the modules must not be loaded yet.
 */
import assert from "node:assert";
import { registerHooks } from "node:module";
import { after, test } from "node:test";
import { lz4CompressFrame, lz4CompressTask, snappyCompressBlock } from "#compression";
import { crc32c } from "#crc32c";
import { crc32c as tableCrc32c } from "./checksums/crc32c-table.ts";
import { uncompressedLz4Frame } from "./compression/lz4-frame.ts";
import { uncompressedSnappyBlock } from "./compression/snappy-framing.ts";

const refused = new Set<string>();
const hooks = registerHooks({
  resolve(specifier, context, next) {
    if (!["@node-rs/crc32", "snappy", "lz4-napi"].includes(specifier)) return next(specifier, context);
    refused.add(specifier);
    throw new Error("no binary for this platform");
  },
});
after(() => hooks.deregister());

const bytes = Buffer.alloc(100_000, "a platform without the native modules ");

test("without the native module, CRC-32C uses the lookup table", () => {
  assert.strictEqual(crc32c(bytes), tableCrc32c(bytes));
  assert(refused.has("@node-rs/crc32"));
});

test("without the native modules, snappy and lz4 store the content uncompressed", async () => {
  assert.deepStrictEqual(snappyCompressBlock(bytes), uncompressedSnappyBlock(bytes));
  assert.deepStrictEqual(lz4CompressFrame(bytes), uncompressedLz4Frame(bytes));
  const frame = await new Promise((resolve) => lz4CompressTask(bytes).start((_, result) => resolve(result)));
  assert.deepStrictEqual(frame, uncompressedLz4Frame(bytes));
  assert.deepStrictEqual([...refused].sort(), ["@node-rs/crc32", "lz4-napi", "snappy"]);
});
