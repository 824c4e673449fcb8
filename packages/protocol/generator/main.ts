/**
 * Writes all generated files: one per message, the tables, and the "exports" of package.json. With --check it writes
 * nothing, and exits with code 1 if any file is stale.
 */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  compareGeneratedFiles,
  existingGeneratedFiles,
  generateProtocolFiles,
  protocolPackageFolder,
} from "./generate.ts";

const expected = generateProtocolFiles();
const { stale, orphaned } = compareGeneratedFiles(expected, existingGeneratedFiles());

if (process.argv.includes("--check")) {
  for (const path of [...stale, ...orphaned]) console.error(`stale: packages/protocol/${path}`);
  if (stale.length + orphaned.length > 0) {
    console.error("The generated files are outdated. Run: npm run generate");
    process.exitCode = 1;
  }
} else {
  for (const path of stale) {
    mkdirSync(dirname(join(protocolPackageFolder, path)), { recursive: true });
    writeFileSync(join(protocolPackageFolder, path), expected.get(path) ?? "");
  }
  for (const path of orphaned) rmSync(join(protocolPackageFolder, path));
  console.log(`${expected.size} files: ${stale.length} written, ${orphaned.length} removed`);
}
