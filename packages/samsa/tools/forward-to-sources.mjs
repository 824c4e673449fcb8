/**
 * Fills dist/ of a clone with files that load the sources. So a program in the clone can import `samsa`, and
 * `npx samsa` runs, without a build, and both always use the sources as they are. Plain JavaScript without packages:
 * run.mjs calls it under any Node from 18 on.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { join, relative, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { library } from "./library.mjs";

const root = fileURLToPath(new URL("../../../", import.meta.url));

/** @param {string} dist */
export function forwardToSources(dist) {
  /** @param {string} path */
  const nameOf = (path) => JSON.stringify(relative(dist, path).replaceAll(sep, "/"));
  mkdirSync(dist, { recursive: true });
  for (const [name, source] of Object.entries(library)) {
    const everything = `export * from ${nameOf(source)};\n`;
    for (const ending of ["js", "d.ts", "d.cts"]) writeFileSync(join(dist, `${name}.${ending}`), everything);
    writeFileSync(join(dist, `${name}.cjs`), `module.exports = require(${nameOf(source)});\n`);
  }
  const program = [
    'process.argv.splice(2, 0, "packages/samsa/src/main.ts");',
    `await import(${nameOf(join(root, "tools/run.mjs"))});`,
  ];
  writeFileSync(join(dist, "samsa.js"), `${program.join("\n")}\n`);
}
