/**
 * Writes the generated parts of the docs, and the copies of the version.
 * With --check nothing is written, and the exit code is 1 if a page is stale.
 */
import { enableCompileCache } from "node:module";
import { read, writeFiles } from "./write-files.ts";

// Most of the time goes into stripping the types of the connectors' sources, which the cache keeps.
enableCompileCache();
const { settingsPage } = await import("./settings-page.ts");
const { connectorsPage, convertersPage, transformsPage } = await import("./connect-pages.ts");
const { commandsPage } = await import("./commands-page.ts");
const { functionsPage } = await import("./functions-page.ts");
const { metricsPage } = await import("./metrics-page.ts");
const { problemsPage } = await import("./problems-page.ts");
const { withPackageDiagram } = await import("./package-diagram.ts");

const { version } = JSON.parse(read("package.json")) as { version: string };
const withVersion = (path: string, copies: RegExp) => ({ [path]: read(path).replace(copies, version) });
const inCommands = /(?<=\bsamsa[-:])\d+\.\d+\.\d+(?:-[\w.]+?)?(?=\.tgz|[\s,])/g;

const pages = {
  ...withVersion("README.md", inCommands),
  ...withVersion("docs/start/tutorial.md", inCommands),
  ...withVersion("examples/chat/README.md", inCommands),
  ...withVersion("docs/develop/to-production.md", inCommands),
  ...withVersion("docs/operate/production.md", inCommands),
  ...withVersion("packages/env/src/version.ts", /(?<= = ").*(?=")/),
  ...withVersion("deploy/helm/Chart.yaml", /(?<=^(?:version|appVersion): ).*/gm),
  "docs/reference/commands.md": await commandsPage(),
  "docs/reference/settings.md": settingsPage(),
  "docs/reference/connectors.md": await connectorsPage(),
  "docs/reference/converters.md": convertersPage(),
  "docs/reference/transforms.md": transformsPage(),
  "docs/reference/sql-functions.md": functionsPage(),
  "docs/reference/metrics.md": metricsPage(),
  "docs/reference/problems.md": problemsPage(),
  "docs/internals/architecture.md": withPackageDiagram(read("docs/internals/architecture.md")),
};

writeFiles(pages);
