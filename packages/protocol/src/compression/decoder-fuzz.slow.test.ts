/**
 * The decoders against their reference libraries, on valid and damaged data. `SAMSA_FUZZ_RUNS=200000` makes a long run.
 * The kernels run as WebAssembly here, and as JavaScript in a child process.
 */
import assert from "node:assert";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { constants, gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import lz4 from "lz4-napi";
import snappy from "snappy";
import { ProtocolError } from "../protocol-error.ts";
import { decompress } from "./compression.ts";
import { compression } from "./compression-types.ts";
import { loadWorkspace } from "./workspace.ts";

const runs = Number(process.env.SAMSA_FUZZ_RUNS ?? 500);
const bytesMax = 60_000;
const hasWebAssembly = "WebAssembly" in globalThis;

let state = 1;
function below(bound: number): number {
  state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
  return Math.floor((state / 2 ** 32) * bound);
}

/** Literals with even and skewed frequencies, and matches of all lengths and distances, also overlapping ones. */
function content(): Buffer {
  const bytes = Buffer.alloc(below(2 ** (4 + below(11))));
  const isSkewed = below(2) === 0;
  for (let at = 0; at < bytes.length;) {
    const end = Math.min(bytes.length, at + 1 + below(2 ** below(10)));
    const distance = below(2) * below(Math.min(at + 1, 2 ** below(15)));
    for (; at < end; at++)
      bytes[at] = distance > 0 ? bytes[at - distance]! : below(isSkewed ? 2 ** below(below(10)) : 256);
  }
  return bytes;
}

function damage(stored: Buffer): Buffer {
  const bytes = Buffer.from(stored.subarray(0, below(5) === 0 ? below(stored.length) : stored.length));
  for (let left = 1 + below(3); left > 0; left--) {
    const at = below(below(2) === 0 ? bytes.length : 60);
    bytes[at] = [0, 0xff, below(256), bytes[at]! ^ (1 << below(8))][below(4)]!;
  }
  return bytes;
}

const codecs = {
  LZ4: {
    encode: (bytes: Buffer) =>
      lz4.compressFrameSync(bytes, { blockChecksums: below(8) === 0, contentChecksum: below(8) === 0 }),
    decode: (bytes: Buffer) => lz4.decompressFrameSync(bytes),
  },
  SNAPPY: {
    encode: (bytes: Buffer) => snappy.compressSync(bytes),
    decode: (bytes: Buffer) => snappy.uncompressSync(bytes) as Buffer,
  },
  GZIP: {
    encode: (bytes: Buffer) => gzipSync(bytes, { level: below(10), strategy: below(5), memLevel: 1 + below(9) }),
    decode: (bytes: Buffer) => gunzipSync(bytes),
  },
  ZSTD: {
    encode: (bytes: Buffer) => zstdCompressSync(bytes, { params: { [constants.ZSTD_c_contentSizeFlag]: below(2) } }),
    decode: (bytes: Buffer) => zstdDecompressSync(bytes),
  },
};

for (const [name, { encode, decode }] of Object.entries(codecs)) {
  const codec = compression[name as keyof typeof codecs];
  test(`the ${name} decoder returns the reference library's bytes or refuses, whatever its memory held before`, () => {
    let refusals = 0;
    for (let run = 0; run < runs; run++) {
      const bytes = content();
      const stored = encode(bytes);
      assert(decompress(codec, stored, { bytesMax: bytes.length }).equals(bytes), stored.toString("hex"));
      for (const damaged of [damage(stored), damage(stored), damage(stored)]) {
        // For Kafka's reader and ours, an empty stored block ends an lz4 frame. The library reads on.
        if (codec === compression.LZ4 && damaged.includes("00000080", 0, "hex")) continue;
        loadWorkspace(damaged, bytesMax).bytes.fill(below(256), 0, bytesMax);
        try {
          assert(decompress(codec, damaged, { bytesMax }).equals(decode(damaged)));
        } catch (error) {
          assert(error instanceof ProtocolError, `${error}: ${damaged.toString("hex")}`);
          refusals++;
        }
      }
    }
    assert(refusals > runs / 2 && refusals < 3 * runs, `${refusals} refusals`);
  });
}

test("snappy's elements with four bytes of length or distance are read, and refused if they overflow", () => {
  const read = (hex: string): string =>
    decompress(compression.SNAPPY, Buffer.from(hex, "hex"), { bytesMax }).toString();
  assert.strictEqual(read("06fc0100000061620f02000000"), "ababab");
  for (const number of ["ffffffff", "ffffff7f", "00000080", "01000080", "00000000"]) {
    assert.throws(() => read(`06fc${number}61620f02000000`), ProtocolError);
    assert.throws(() => read(`06fc0100000061620f${number}`), ProtocolError);
  }
});

test("the kernels are WebAssembly if the runtime has it, and pass these tests without it", () => {
  assert.strictEqual(loadWorkspace(Buffer.alloc(0), 0).view === undefined, hasWebAssembly);
  if (!hasWebAssembly) return;
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  // Node needs WebAssembly to load its first TypeScript file.
  const self = JSON.stringify(import.meta.url);
  const script = `(await import("node:module")).stripTypeScriptTypes(""); delete globalThis.WebAssembly; await import(${self});`;
  execFileSync(process.execPath, ["--no-warnings", "--input-type=module", "--eval", script], { env });
});
