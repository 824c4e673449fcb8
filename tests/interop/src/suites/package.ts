/** The suites of the package, the image, the manual and deployments. */
import { allRuntimes } from "../install.ts";
import { both, covering, type Suite } from "./suite.ts";

const packageUsers: Suite["needs"] = ["node-24", "bun", "deno", "python", "franz"];

export const packageSuites: readonly Suite[] = [
  ...covering(
    ["Dockerfile", "packages/samsa/src/container", "packages/samsa/src/settings", "packages/samsa/src/storage"],
    [{ name: "built-image", needs: ["buildah"] }, { name: "testcontainers" }, { name: "container", needs: ["kafka"] }],
  ),
  ...covering(
    ["packages/console/src/engine", "packages/env/src/simulated"],
    [{ name: "browser-simulation", needs: ["chromium"] }],
  ),
  ...covering(["examples/shop"], [{ name: "shop", needs: ["postgres-server", "redis", "tables", "chromium"] }]),
  ...covering(
    ["packages/env", "packages/samsa/tools", "packages/samsa/src/process"],
    [{ name: "platforms", needs: allRuntimes }],
  ),
  ...covering(
    ["bin", "packages/env", "packages/samsa/tools"],
    [{ name: "installed-package", needs: packageUsers, core: true }],
  ),
  ...covering(
    ["bin", "packages/samsa/tools"],
    [
      {
        name: "installed-from-git",
        needs: packageUsers,
        file: "installed-package",
        environment: { SAMSA_INSTALL_FROM_GIT: "true" },
      },
      { name: "bundled-application" },
      { name: "typed-projects" },
      { name: "package-managers" },
    ],
  ),
  ...covering(
    ["README.md"],
    [{ name: "readme", needs: ["ip"], file: "manual", environment: { SAMSA_PAGE: "README" }, core: true }],
  ),
  ...covering(
    ["docs/start", "docs/develop", "docs/operate", "docs/reference/command-line.md", "docs/reference/sql-ksqldb.md"],
    [
      {
        name: "manual",
        needs: [
          "ip",
          "kcat",
          "node-drivers",
          "psql",
          "tables",
          "postgres-server",
          "mariadb",
          "mysql-8.4",
          "mongodb",
          "redis",
        ],
        short: {
          needs: ["ip", "kcat", "node-drivers"],
          environment: { SAMSA_PAGE: "tutorial" },
        },
      },
    ],
  ),
  ...covering(["docs/develop/frameworks.md", "docs/develop/checklist.md"], [{ name: "recipes" }]),
  ...covering(
    ["packages/samsa/src/security", "packages/servers/src/http-security", "docs/operate/security.md"],
    [{ name: "teams", needs: ["ip"] }],
  ),
  ...covering(
    ["packages/commands/src/deploy", "packages/samsa/src/setup", "packages/client/src/application", "deploy"],
    [
      { name: "deploy-application", needs: ["postgres-server"], brokers: both, short: { only: /^(?!a later)/ } },
      { name: "restore-machine", needs: ["postgres-server"], short: { only: /without its data/ } },
      { name: "unit-permissions", needs: ["systemd", "strace"] },
      { name: "database-role", needs: ["postgres-server"], core: true },
      { name: "provider-roles", needs: ["postgres-server"], core: true },
      {
        name: "older-provider-roles",
        file: "provider-roles",
        needs: ["older-postgres"],
        environment: { SAMSA_POSTGRES: "older" },
      },
    ],
  ),
  ...covering(
    ["deploy"],
    [
      { name: "deploy-files", needs: ["prometheus", "systemd"], core: true },
      { name: "docker", needs: ["buildah", "guest"], soak: true },
      { name: "kubernetes", needs: ["kubernetes"], short: { only: /requires a choice/ } },
    ],
  ),
];
