/**
 * Lets the test files of a package share a process. Loading and warming up the sources anew for each file takes about as
 * long as its tests.
 */
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const root = join(import.meta.dirname, "..");
/** More would leave a core idle at the end of the run. */
const filesPerBundleMax = 20;
/** Top-level hooks and fixtures would span the tests of other files, and so would changes and measures of the process. */
const needsOwnProcess = [
  /^(before|after)(Each)?\(/m,
  /^(await |(const|let) .*= await )/m,
  /\bprocess\.(?!execPath|roles|env\.SAMSA_(RECORD|SEED|ROUNDS))|\bglobalThis\b|"node:v8"/,
];

/** Returns the files for `node --test`: modules that import several test files, and the files that run alone. */
export function bundleTestFiles(pattern: string): string[] {
  const directory = mkdtempSync(join(tmpdir(), "samsa-tests-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const files = globSync(pattern, { cwd: root }).toSorted();
  const alone = files.filter((file) => {
    const source = readFileSync(join(root, file), "utf8");
    return needsOwnProcess.some((sign) => sign.test(source));
  });
  const shared = files.filter((file) => !alone.includes(file));
  const bundles: string[] = [];
  for (const [name, ofPackage] of Map.groupBy(shared, (file) => file.split(/[/\\]/)[1])) {
    for (let start = 0; start < ofPackage.length; start += filesPerBundleMax) {
      const urls = ofPackage.slice(start, start + filesPerBundleMax).map((file) => pathToFileURL(join(root, file)));
      const bundle = join(directory, `${name}-${start}.mjs`);
      writeFileSync(bundle, urls.map((url) => `import ${JSON.stringify(url)};\n`).join(""));
      bundles.push(bundle);
    }
  }
  return [...bundles, ...alone];
}
