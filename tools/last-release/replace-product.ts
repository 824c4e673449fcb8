/**
 * Replaces the product in a copy of a release with an installed package. The tests stay as they are.
 *
 * Invariant: no code of the release's product is left, so no test or process can run it by any path. A file that the
 * tests import only forwards to the package, and every other one is deleted.
 */
import { rmSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { glob } from "../glob.ts";
import type { ReleaseSources } from "./release-sources.ts";

/** The package's name in the copy's node_modules, where `samsa` is the release's own workspace. */
export const packageAlias = "samsa-under-test";

const specifierOf = (entry: string): string => JSON.stringify(entry.replace("samsa", packageAlias));

/** `programs` are the files in `sources` that will run. */
export function replaceProduct(sources: ReleaseSources, programs: Iterable<string>, copy: string): void {
  const imported = sources.modules.loadedBy(programs, (file) => sources.kindOf(file) === "test code");
  for (const path of glob("packages/*/src/**/*.{ts,tsx}", { cwd: copy })) {
    const file = join(sources.root, path);
    if (sources.kindOf(file) !== "product") continue;
    if (imported.has(file)) writeFileSync(join(copy, path), forwarderOf(sources, file));
    else rmSync(join(copy, path));
  }
  const write = (file: string, code: string): void => writeFileSync(join(copy, relative(sources.root, file)), code);
  for (const [entry, file] of sources.entries) write(file, `export * from ${specifierOf(entry)};\n`);
  const command = pathToFileURL(join(copy, "node_modules", packageAlias, "bin/samsa.js"));
  write(sources.command, `await import(${JSON.stringify(command)});\n`);
}

/** Tests that install the package get this file from the copy's `npm run pack`. */
export function replacePacking(tarball: string, copy: string): void {
  const lines = [
    'import { cpSync } from "node:fs";',
    'import { resolve } from "node:path";',
    `const name = ${JSON.stringify(basename(tarball))};`,
    `cpSync(${JSON.stringify(tarball)}, resolve(process.env.INIT_CWD ?? ".", process.argv[2] ?? ".", name));`,
  ];
  writeFileSync(join(copy, "packages/samsa/tools/pack.ts"), `${lines.join("\n")}\n`);
}

/** A helper may import an internal name for a function that no selected test calls. */
function forwarderOf(sources: ReleaseSources, file: string): string {
  const lines = sources.modules.exportNames(file).map((name) => {
    const exported = sources.publicNameOf({ file, name });
    if (exported !== undefined) return `export { ${exported.name} as ${name} } from ${specifierOf(exported.entry)};`;
    return `export function ${name}() { throw new Error("The package does not export ${name}."); }`;
  });
  return `${lines.join("\n")}\n`;
}
