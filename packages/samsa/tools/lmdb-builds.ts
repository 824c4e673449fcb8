/**
 * Extracts LMDB's builds for Linux, which are included in the package: 0.7 MB each. The platform packages take 16 MB,
 * because they also contain builds for older releases of Node, all with debug symbols. They are downloaded with npm,
 * also for the other CPU architecture, which npm would not install.
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { root } from "./bundling.mjs";
import { runNpm } from "./pack-staged.ts";

export const lmdbLinuxPackages = ["@lmdb/lmdb-linux-arm64", "@lmdb/lmdb-linux-x64"];

/** Writes `lmdb-linux-x64.glibc.node` and the builds for other platforms to the directory. */
export function writeLmdbBuilds(directory: string): void {
  const location = mkdtempSync(join(tmpdir(), "samsa-lmdb-"));
  try {
    mkdirSync(directory);
    for (const [name, file] of download(location)) {
      execFileSync("tar", ["-xzf", basename(file)], { cwd: location });
      for (const cLibrary of ["glibc", "musl"]) {
        const build = readFileSync(join(location, "package", `node.napi.${cLibrary}.node`));
        writeFileSync(join(directory, `${name.slice("@lmdb/".length)}.${cLibrary}.node`), withoutSymbols(build));
      }
    }
  } finally {
    rmSync(location, { recursive: true, force: true });
  }
}

/** Downloads the package files, and verifies them against package-lock.json. */
function download(location: string): [name: string, file: string][] {
  const { packages } = JSON.parse(readFileSync(join(root, "package-lock.json"), "utf8"));
  const locked = lmdbLinuxPackages.map((name) => ({ name, ...packages[`node_modules/${name}`] }));
  const versions = locked.map(({ name, version }) => `${name}@${version}`);
  const output = runNpm(["pack", "--silent", "--prefer-offline", ...versions, `--pack-destination=${location}`], root);
  const files = output.trim().split(/\s+/);
  return locked.map(({ name, integrity }, index) => {
    const file = join(location, files[index] ?? "");
    const hash = createHash("sha512").update(readFileSync(file)).digest("base64");
    assert.equal(`sha512-${hash}`, integrity, name);
    return [name, file];
  });
}

/**
 * Strips a 64-bit ELF file: the loaded segments come first, followed by the sections that only debuggers and linkers
 * need, and by the section header table.
 */
function withoutSymbols(file: Buffer): Buffer {
  const isLoaded = 1;
  const headers = {
    offset: Number(file.readBigUInt64LE(32)),
    bytes: file.readUInt16LE(54),
    count: file.readUInt16LE(56),
  };
  let end = 0;
  for (let index = 0; index < headers.count; index++) {
    const header = file.subarray(headers.offset + index * headers.bytes);
    if (header.readUInt32LE(0) !== isLoaded) continue;
    end = Math.max(end, Number(header.readBigUInt64LE(8) + header.readBigUInt64LE(32)));
  }
  const loaded = Buffer.from(file.subarray(0, end));
  // Clears the offset and the number of entries of the section header table, and the index of the section names.
  loaded.writeBigUInt64LE(0n, 40);
  loaded.writeUInt16LE(0, 60);
  loaded.writeUInt16LE(0, 62);
  return loaded;
}
