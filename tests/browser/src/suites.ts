/** The suites of `npm run browser`, one for each test file. */
import { basename } from "node:path";
import { both, covering, type Suite, type SuiteRow } from "@samsa/interop-tests/suite";
import { filesOfTier, stemOf } from "../../../tools/tests/tiers.ts";

const core: readonly string[] = ["answers", "safety", "topics", "live-prices", "readings"];
/**
 * These also run on Apache Kafka, because their results depend on the broker's responses. The other suites start no
 * broker, need a feature of Samsa, or only send requests that these suites or the interop suites send to Kafka too.
 */
const onBothBrokers: readonly string[] = [
  "access",
  "applications",
  "client-in-pages",
  "cluster",
  "daily-tasks",
  "data-flow",
  "groups",
  "late-groups",
  "live-prices",
  "lost-broker",
  "messages",
  "outages",
  "queues",
  "remote-storage",
  "sign-in",
  "topic-log",
  "topics",
];
const consoleFolders = ["server", "browser/console", "browser/log-view", "browser/look"].map(
  (name) => `packages/console/src/${name}`,
);
const introduction = ["packages/console/src/engine", "packages/console/src/browser/introduction"];
const webPages = ["packages/env/src/page", "packages/client/src/parts", "packages/servers/src/web-gateway"];
/** The other suites cover the console. */
const covered: Readonly<Record<string, Suite["covers"]>> = {
  introduction,
  chapters: introduction,
  "own-cluster": introduction,
  "client-in-pages": webPages,
  "types-in-pages": webPages,
  "live-prices": webPages,
  "pages-come-back": webPages,
  "web-gateway": webPages,
  shop: ["examples/shop", "packages/sql/src/live-client", "packages/console/src/browser/console/pages/sql"],
  chat: ["examples/chat", "docs/develop/database-to-page.md", "packages/sql/src/live-client"],
  answers: ["examples/answers", "packages/client/src/keys"],
  tracker: ["docs/develop/live-queries.md", "packages/sql/src/live-client"],
  "live-tabs": ["packages/sql/src/live-client"],
  manual: ["docs/contents.md", "packages/console/src/browser/manual", "packages/console/tools/manual"],
};
/** Besides Chromium. Apache Kafka is for its tools. */
const otherNeeds: Readonly<Record<string, Suite["needs"]>> = {
  access: ["kafka"],
  chat: ["postgres-server"],
  cluster: ["kafka"],
  copies: ["postgres-server"],
  "database-tasks": ["postgres-server"],
  "downloaded-files": ["kafka"],
  groups: ["kafka"],
  recovery: ["postgres-server"],
  "remote-storage": ["kafka", "tiered-plug-in"],
  shop: ["postgres-server", "redis", "nginx"],
  statuses: ["postgres-server"],
  "topic-log": ["kafka"],
  topics: ["kafka"],
  tracker: ["postgres-server", "node-drivers"],
};
/** The titles of the tests that CI runs, as the suite `short-NAME`. */
const shortForms: Readonly<Record<string, RegExp>> = {
  "single-sign-on": /TLS proxy|wrong state|client secret/,
};

export const browserSuites: readonly Suite[] = filesOfTier("browser")
  .map(stemOf)
  .flatMap((file): Suite[] => {
    const name = basename(file);
    const only = shortForms[name];
    const row: SuiteRow = {
      name,
      file,
      needs: ["chromium", ...(otherNeeds[name] ?? [])],
      ...(onBothBrokers.includes(name) && { brokers: both }),
      ...(core.includes(name) && { core: true }),
      ...(only && { short: { only } }),
    };
    return covering(covered[name] ?? consoleFolders, [row]);
  });
