/** The first version of a project's `samsa.sql`, from the options of `samsa dev`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { StartError } from "@samsa/commands/calling";
import { type Description, databaseVariable, descriptionFile, isApplicationName } from "@samsa/commands/deploy";
import { printTextLiteral } from "@samsa/commands/sql-service";
import { providerSettings, selectionSettings, type TableSelection } from "./source-plan.ts";

export interface DescriptionOptions extends TableSelection {
  readonly ignoreRowSecurity?: true;
}

/** That of the project's package, or else that of its database. */
export function chooseApplicationName(project: string, url: URL): string {
  const names = [packageNameOf(project), url.pathname.slice(1)].map((name) =>
    name
      .replace(/^@.*\//, "")
      .toLowerCase()
      .replaceAll(/[^a-z\d]+/g, "_"),
  );
  return names.find(isApplicationName) ?? "app";
}

function packageNameOf(project: string): string {
  try {
    return String(JSON.parse(readFileSync(join(project, "package.json"), "utf8").trim()).name ?? "");
  } catch {
    return "";
  }
}

/** Throws `StartError` if an option is invalid. */
export function printFirstDescription(
  name: string,
  connectorClass: string,
  url: URL,
  options: DescriptionOptions,
): string {
  const settings = {
    "connector.class": connectorClass,
    url: `\${env:${databaseVariable}}`,
    ...selectionSettings(url, options),
    ...providerSettings(url, options),
  };
  const lines = Object.entries(settings).map(([setting, value]) => `  "${setting}" = ${printTextLiteral(value)}`);
  const rowSecurity = options.ignoreRowSecurity ? ", ignore_row_security 'true'" : "";
  const importOptions = connectorClass === "postgresql" ? ` OPTIONS (keep_schemas 'true'${rowSecurity})` : "";
  return `-- What Samsa runs for this application. \`samsa dev\` follows this file, and \`samsa deploy\` takes it to production.
-- Begin the name of each queue, topic, group and sink with "${name}.", because the application's keys reach no others.

-- The copy of the database. To keep a secret out, add a setting such as
--   "column.exclude.list" = 'public.users.password_hash'
CREATE SOURCE CONNECTOR "${name}" WITH (
${lines.join(",\n")}
);

IMPORT FOREIGN SCHEMA ALL FROM SERVER "${name}"${importOptions};

-- Add materialized views and sinks below. The topics of the views get this prefix.
SET 'ksql.output.topic.name.prefix' = '${name}.';
`;
}

/** An option that only applied here would let a deploy copy the secret that it excludes. Throws `StartError`. */
export function requireDescribedOptions(
  { sourceConfig, imports }: Description,
  url: URL,
  options: DescriptionOptions,
): void {
  const lacking = Object.entries(selectionSettings(url, options))
    .filter(([setting, value]) => !value.split(",").every((entry) => sourceConfig[setting]?.split(",").includes(entry)))
    .map(([setting, value]) => `"${setting}" = ${printTextLiteral(value)} in CREATE SOURCE CONNECTOR`);
  if (options.ignoreRowSecurity && !imports.every(({ withoutPolicies }) => withoutPolicies?.value.value === "true"))
    lacking.push("ignore_row_security 'true' in the OPTIONS of IMPORT FOREIGN SCHEMA");
  if (lacking.length > 0)
    throw new StartError(
      `${descriptionFile} decides what is copied, here and in production. Instead of the options, write this there:${lacking.map((each) => `\n  ${each}`).join("")}`,
    );
}
