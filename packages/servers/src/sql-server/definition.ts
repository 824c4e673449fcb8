/** The SQL server of a node. */

import { join } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { dialectNames } from "@samsa/sql/dialects";
import { createMissingServerWarning, defineServer } from "../definition/define-server.ts";
import { passwordAccessRule } from "../definition/password-access.ts";
import { type Properties, readBooleanSetting, readStringSetting } from "../settings/setting-values.ts";

export interface SqlSettings {
  readonly serviceId: string;
  readonly stateDirectory: string;
  /** A directory with user-defined functions. */
  readonly functions?: string | undefined;
  readonly dialect?: (typeof dialectNames)[number] | undefined;
  readonly awaitsImport?: boolean;
}

export const defaultServiceId = "default_";
export const defaultPgPort = 9432;
const dialectKey = "samsa.sql.dialect";
const awaitImportKey = "samsa.sql.await.import";
const functionsKey = "samsa.sql.functions";

export const sqlServer = defineServer<SqlSettings>({
  name: "sql",
  title: "SQL server",
  folder: "sql-server",
  processTitle: "samsa sql server",
  defaultPort: 8088,
  flag: "also start a SQL server for tables, views and live queries",
  secondPort: { name: "pg", defaultPort: defaultPgPort, protocol: "PostgreSQL's protocol" },
  options: [
    {
      flags: "--functions <directory>",
      description: "a directory with user-defined functions for SQL",
      key: functionsKey,
      isPath: true,
    },
  ],
  keys: [
    {
      key: dialectKey,
      defaultValue: "ksqldb",
      description: "The dialect of requests to ksqlDB's endpoints that choose none: `ksqldb` or `postgresql`.",
    },
    {
      key: awaitImportKey,
      defaultValue: false,
      description:
        "Whether a live query of a missing table keeps its rows and waits, until this server has run IMPORT FOREIGN SCHEMA. `samsa dev` sets it.",
    },
  ],
  uses: ["registry", "connect"],
  actsAsNode: true,
  settings: (properties, { folder }) => ({
    serviceId: defaultServiceId,
    stateDirectory: join(folder, "samsa-sql"),
    functions: readStringSetting(properties, functionsKey),
    ...readDialect(properties),
    awaitsImport: readBooleanSetting(properties, awaitImportKey),
  }),
  access: passwordAccessRule("sql", "run samsa sql server --command-config FILE, which uses a single user"),
  missing: createMissingServerWarning(
    `_samsa-sql-${defaultServiceId}-statements`,
    "The cluster has SQL statements, but this node runs no SQL server. Unless one runs elsewhere, their queries do not run. --sql starts it",
  ),
});

function readDialect(properties: Properties): Pick<SqlSettings, "dialect"> {
  const text = readStringSetting(properties, dialectKey);
  if (text === undefined) return {};
  const dialect = dialectNames.find((each) => each === text.toLowerCase());
  if (dialect !== undefined) return { dialect };
  throw new StartError(`Invalid value ${text} for configuration ${dialectKey}: expected ${dialectNames.join(", ")}`);
}
