/**
 * Runs several test files in one process, because loading the sources takes longer than most files' tests. Each file is
 * a suite, so its hooks apply to its own tests only.
 */
import { flushCompileCache } from "node:module";
import { describe } from "node:test";
import { pathToFileURL } from "node:url";

for (const file of process.env.SAMSA_TEST_FILES?.split(",") ?? []) {
  await describe(file, () => import(pathToFileURL(file).href));
  // Other processes need the same sources, and Node would only write the cache at exit.
  flushCompileCache();
}
