/** The connector of `samsa dev`: that of `samsa connect copy`, with a temporary slot and without stored secrets. */
import { StartError } from "@samsa/commands/calling";
import { type ConnectorConfig, planCopy } from "@samsa/commands/connect-service";
import type { Description } from "@samsa/commands/deploy";

export interface SourcePlan {
  /** It refers to the secrets by their names. */
  readonly config: ConnectorConfig;
  /** Variables for the worker. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The schema of names without one, as Prisma's `?schema=` sets it. */
  readonly mainSchema: string;
}

export interface TableSelection {
  readonly schema?: readonly string[] | undefined;
  /** Each is `table` or `schema.table`, with `*` for any characters. */
  readonly exclude?: readonly string[] | undefined;
  /** The only columns to copy besides the keys. Each is a table as in `exclude`, a dot and a column. */
  readonly column?: readonly string[] | undefined;
  readonly excludeColumn?: readonly string[] | undefined;
}

/** They belong to Supabase's own roles, so the application's role cannot publish their tables. */
const supabaseSchemas = "auth,storage,_?realtime,supabase_.*,vault,pgsodium,net,cron,extensions";
/** Its command line uses this port for the local database. */
const isSupabase = ({ hostname, port }: URL): boolean => /\.supabase\.com?$/.test(hostname) || port === "54322";

/** The settings that choose tables and columns, as a description has them. Throws `StartError`. */
export function selectionSettings(url: URL, selection: TableSelection): ConnectorConfig {
  const { schema: schemas = [], exclude = [], column = [], excludeColumn = [] } = selection;
  if (url.protocol !== "postgres:" && schemas.length > 0)
    throw new StartError("--schema needs PostgreSQL. In MySQL and MariaDB, the URL names the database.");
  return {
    ...(exclude.length > 0 && { "table.exclude.list": exclude.map(tablePatternOf).join() }),
    ...(column.length > 0 && { "column.include.list": column.map(columnPatternOf).join() }),
    ...(excludeColumn.length > 0 && { "column.exclude.list": excludeColumn.map(columnPatternOf).join() }),
    ...(schemas.length > 0 && { "schema.include.list": schemas.map(patternOf).join() }),
  };
}

/** A hosted database has these schemas also where the project's local one lacks some. */
export function providerSettings(url: URL, selection: TableSelection): ConnectorConfig {
  if (!isSupabase(url) || selection.schema?.length) return {};
  return { "schema.exclude.list": supabaseSchemas, "optional.exclusions": supabaseSchemas };
}

/** These settings of a description are about the database of production. */
const ofProduction = /^(?:url$|database\.(?!(?:in|ex)clude\.list$)|slot\.|publication\.)/;

/** `readFile` returns the text of a certificate that the URL names. */
export function planSource(
  given: URL,
  { name, sourceConfig }: Pick<Description, "name" | "sourceConfig">,
  readFile: (path: string) => string,
): SourcePlan {
  const isPostgres = given.protocol === "postgres:";
  const { url, certificates } = isPostgres ? takeCertificates(given, readFile) : { url: given, certificates: {} };
  const secretSettings = Object.entries({ url: url.href, ...certificates });
  const variableOf = (setting: string): string => `SAMSA_DEV_${setting.replace("database.", "").toUpperCase()}`;
  const settings = {
    "producer.override.compression.type": "lz4",
    // The connector of an earlier start can be stored without it.
    "skip.migration.tables": "true",
    ...Object.fromEntries(Object.entries(sourceConfig).filter(([setting]) => !ofProduction.test(setting))),
    "topic.prefix": name,
    "snapshot.on.lost.position": "true",
    ...(isPostgres && { "slot.temporary": "true", "skip.unreadable.tables": "true", "outbox.topics": "*" }),
  };
  const { config } = planCopy({ name, url: url.href, targets: [], settings }).source;
  return {
    config: {
      ...config,
      ...Object.fromEntries(secretSettings.map(([setting]) => [setting, `\${env:${variableOf(setting)}}`])),
    },
    secrets: Object.fromEntries(secretSettings.map(([setting, value]) => [variableOf(setting), value])),
    mainSchema: url.searchParams.get("schema") ?? "public",
  };
}

const patternOf = (name: string): string => name.replaceAll(/[\\^$.|?+()[\]{}]/g, "\\$&").replaceAll("*", ".*");

const tablePatternOf = (table: string): string => patternOf(table.includes(".") ? table : `*.${table}`);

function columnPatternOf(name: string): string {
  const dot = name.lastIndexOf(".");
  if (dot <= 0) throw new StartError(`${name} lacks its table. Write TABLE.${name}, or '*.${name}' for all tables.`);
  return tablePatternOf(name.slice(0, dot)) + patternOf(name.slice(dot));
}

/** Returns the worker's message about an exclusion in the words of the command's options. */
export function withOptionNames(setting: string, message: string): string {
  const [, pattern = "", fault] = /^(.*) matches (nothing|only columns of keys)/.exec(message) ?? [];
  if (fault === undefined) return message;
  const name = pattern.replace(/^\.\*\\\./, "").replaceAll(/\\(.)|\.(\*)/g, "$1$2");
  if (setting === "table.exclude.list") return `--exclude ${name} matches no table. A column needs --exclude-column.`;
  return `--exclude-column ${name} matches ${fault === "nothing" ? "no column" : `${fault}, which are always copied`}.`;
}

/** The worker may read no files, so it gets their texts. */
function takeCertificates(
  given: URL,
  readFile: (path: string) => string,
): { readonly url: URL; readonly certificates: ConnectorConfig } {
  const url = new URL(given);
  const certificates: Record<string, string> = {};
  const kept = url.search
    .slice(1)
    .split("&")
    .filter((parameter) => {
      const [, name, path = ""] = /^(sslrootcert|sslcert|sslkey)=(.+)$/.exec(parameter) ?? [];
      if (name === undefined || path === "system") return true;
      // Without a key it is Prisma's name for the CA.
      const setting = name === "sslcert" && !url.searchParams.has("sslkey") ? "sslrootcert" : name;
      certificates[`database.${setting}`] = readFile(decodeURIComponent(path));
      return false;
    });
  url.search = kept.join("&");
  return { url, certificates };
}
