/** Writes generated files. With --check nothing is written, and the exit code is 1 if one is stale. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");

export function read(path: string): string {
  return existsSync(join(root, path)) ? readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n") : "";
}

export function writeFiles(files: Readonly<Record<string, string>>): void {
  for (const [path, content] of Object.entries(files)) {
    if (read(path) === content) continue;
    if (process.argv.includes("--check")) {
      console.error(`stale: ${path}; run: npm run generate`);
      process.exitCode = 1;
    } else {
      writeFileSync(join(root, path), content);
      console.log(`written: ${path}`);
    }
  }
}
