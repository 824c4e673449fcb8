/** Builds the public type declarations of the package, one file for each entry point. */
import { rolldown } from "rolldown";
import { dts } from "rolldown-plugin-dts";
import { root } from "./bundling.mjs";
import { library } from "./library.mjs";

export { library };

/**
 * Returns the declarations of one entry point. Types of the client are imported and not copied, because TypeScript
 * treats two declarations of a class with private members as different types.
 * @param {keyof typeof library} name
 * @returns {Promise<string>}
 */
export function declarationsOf(name) {
  return bundledDeclarations(library[name]);
}

/**
 * @param {string} path of a source file
 * @returns {Promise<string>}
 */
export async function bundledDeclarations(path) {
  const bundle = await rolldown({
    input: { index: path },
    cwd: root,
    checks: { bundlerTimings: false },
    external: ["@samsa/client", /^node:/],
    plugins: [dts({ generator: "oxc", oxc: { stripInternal: true }, dtsOnly: true, cwd: root })],
  });
  const { output } = await bundle.generate();
  await bundle.close();
  const [file] = output;
  return file.code;
}

/**
 * Returns the declarations as the package has them. The compiler settings of a user may lack the library for
 * `AsyncDisposable`, and the types of Node. Where these are not installed, as for many web pages, a `Buffer` is a
 * `Uint8Array`.
 * @param {keyof typeof library} name
 * @returns {Promise<string>}
 */
export async function publishedTypesOf(name) {
  const declarations = (await declarationsOf(name)).replaceAll('"@samsa/client"', '"samsa/client"');
  const disposable = '/// <reference lib="esnext.disposable" />';
  const withoutBuffer = declarations.replace(/^(?! *\*).*$/gm, (line) =>
    line.replaceAll(/\bBuffer\b/g, "BufferOrBytes"),
  );
  if (withoutBuffer === declarations) return `${disposable}\n${declarations}`;
  const isBuffer = "{ Buffer: { isBuffer(value: any): value is infer Found } }";
  return `// @ts-ignore
/// <reference types="node" />
${disposable}
type BufferOrBytes = typeof globalThis extends ${isBuffer} ? Found : Uint8Array;
${withoutBuffer}`;
}
