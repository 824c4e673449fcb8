/**
 * `npm test`: everything that needs only npm packages. `npm test -- FILE…` runs only these test files, and also accepts
 * options of `node --test`.
 */
import { spawnSync } from "node:child_process";
import { checks } from "./check.ts";
import { runSteps, testFiles } from "./steps.ts";
import { bundleTestFiles } from "./test-bundles.ts";

const chosen = process.argv.slice(2);
if (chosen.length > 0) {
  // npm runs scripts in the root of the repository, wherever it was called.
  const { status } = spawnSync(process.execPath, ["--test", ...chosen], {
    cwd: process.env.INIT_CWD,
    stdio: "inherit",
  });
  process.exit(status ?? 1);
}

runSteps("npm test", [
  ...checks,
  testFiles(
    "tests",
    ...bundleTestFiles("packages/*/src/**/*.test.ts"),
    "packages/*/generator/*.test.ts",
    "tools/call-shapes/*.test.ts",
    "tests/simulation/src/**/*.test.ts",
    "tests/crash/src/simulated-disk.test.ts",
    "tests/crash/src/keyed-ledger.test.ts",
    // End-to-end tests with the npm clients.
    "tests/interop/src/clients/npm-clients.test.ts",
    "tests/interop/src/our-client/client-examples.test.ts",
    "tests/interop/src/our-client/streams-examples.test.ts",
    "tests/interop/src/our-client/traces.test.ts",
    "tests/interop/src/format-version-1.test.ts",
    "tests/interop/src/served-apis.test.ts",
    "tests/interop/src/requests/zero-copy.test.ts",
  ),
  { name: "decoders: branch coverage", node: ["packages/protocol/tools/decoder-coverage.ts"], isCoverage: true },
  testFiles("hot path: bytes allocated per request; which rounds of the bench count", "bench/src/*.test.ts"),
  testFiles("start of a fresh clone", "tools/run.test.ts"),
]);
