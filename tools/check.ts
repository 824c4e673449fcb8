/** The static checks: types, format and lint, imports and exports, stale generated code. */
import { report, runSteps, type Step } from "./steps.ts";
import { testArguments, testSteps } from "./tests/test-steps.ts";

const houseRules = "tools/house-rules.test.ts";
/** Steps run side by side, and several threads would each infer the same types. */
const tsc = ["node_modules/typescript/bin/tsc", "--singleThreaded"];

const checks: readonly Step[] = [
  { name: "types (tsc)", node: [...tsc, "-p", "."] },
  { name: "types of the pages (tsc)", node: [...tsc, "-p", "packages/console"] },
  { name: "format, lint, seams (biome)", node: ["node_modules/@biomejs/biome/bin/biome", "ci", "--colors=off", "."] },
  {
    name: "floating promises (biome)",
    node: [
      "node_modules/@biomejs/biome/bin/biome",
      "lint",
      "--colors=off",
      "--diagnostic-level=error",
      "--config-path=biome.promises.jsonc",
      ".",
    ],
  },
  { name: "undeclared imports, dead exports (knip)", node: ["node_modules/knip/bin/knip.js", "--no-progress"] },
  { name: "the released API is kept", node: ["tools/api-report/main.ts", "--check"] },
  { name: "house rules", node: testArguments("quick", houseRules) },
  { name: "generated code is fresh", node: ["packages/protocol/generator/main.ts", "--check"] },
  { name: "checks of calls are fresh", node: ["tools/call-shapes/main.ts", "--check"] },
  { name: "the reference is fresh", node: ["tools/reference/main.ts", "--check"] },
];

/** Returns the steps of the checks and of the test files. */
export function withChecks(files: readonly string[]): Step[] {
  return [...checks, ...testSteps(files.filter((file) => file !== houseRules))];
}

if (import.meta.main) report("npm run check", await runSteps(checks));
