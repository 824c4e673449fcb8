/** The suites of `npm run browser`, one for each test file. */
import { basename } from "node:path";
import type { Suite } from "@samsa/interop-tests/suites";
import { filesOfTier, stemOf } from "../../../tools/tests/tiers.ts";

const core: readonly string[] = ["safety"];
const otherNeeds: Readonly<Record<string, Suite["needs"]>> = {
  "remote-storage": ["tiered-plug-in"],
  shop: ["postgres-server", "redis"],
};

export const browserSuites: readonly Suite[] = filesOfTier("browser")
  .map(stemOf)
  .map((file) => {
    const name = basename(file);
    const suite = { name, file, brokers: ["samsa", "apache-kafka"] } as const;
    if (core.includes(name)) return { ...suite, needs: ["chromium"], core: true };
    // Only Samsa can be a standby.
    if (name === "standby") return { ...suite, needs: ["chromium"], brokers: ["samsa"] };
    return { ...suite, needs: ["chromium", "kafka", ...(otherNeeds[name] ?? [])] };
  });
