/**
 * The package inside another project's bundle: files that are located relative to a module are still found, in ES
 * modules and in CommonJS.
 */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { type BuildOptions, buildSync } from "esbuild";
import { bundling, root } from "../tools/bundling.mjs";

/** Inside the repository, so that its native modules resolve. */
mkdirSync(join(root, "node_modules/.cache"), { recursive: true });
const directory = mkdtempSync(join(root, "node_modules/.cache/samsa-bundled-"));
after(() => rmSync(directory, { recursive: true }));

const packed = join(directory, "packed.mjs");
buildSync({
  ...bundling,
  entryPoints: [join(root, "packages/protocol/src/native.ts")],
  outfile: packed,
  format: "esm",
});

for (const [format, name] of [
  ["cjs", "application.cjs"],
  ["esm", "application.mjs"],
] satisfies [BuildOptions["format"], string][])
  test(`the native CRC-32C module loads when the package is bundled as ${format}`, async () => {
    const outfile = join(directory, name);
    buildSync({ entryPoints: [packed], outfile, format, bundle: true, platform: "node", logLevel: "error" });
    const { loadNativeCrc32 } = await import(outfile);
    assert.equal(loadNativeCrc32().crc32c("123456789"), 0xe3069283);
  });
