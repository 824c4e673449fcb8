/** Connectors of the user: each TypeScript or JavaScript file of a folder exports one as its default. */
import { readdirSync } from "node:fs";
import { type ResolveHookSync, registerHooks } from "node:module";
import { resolve as absolute, join, parse, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { StartError } from "@samsa/commands/calling";
import { type ConnectorPlugin, messageWithCauses } from "@samsa/connect";
import type { SinkConnector, SourceConnector } from "@samsa/connect/connector";

const endings: ReadonlySet<string> = new Set([".ts", ".mts", ".js", ".mjs"]);

/**
 * `files`: the folders that connectors write to. Rejects with `StartError` if a file cannot be loaded, or if a connector
 * could write one that is.
 */
export async function loadCustomConnectors(
  folders: readonly string[],
  files: readonly string[],
): Promise<ConnectorPlugin[]> {
  for (const folder of folders) {
    const open = files.find((each) => !relative(absolute(each), absolute(folder)).startsWith(".."));
    if (open !== undefined)
      throw new StartError(
        `--connectors ${folder} is in --files ${open}, where every connector can write, and so add code. Choose separate folders.`,
      );
  }
  if (folders.length > 0) registerHooks({ resolve });
  const plugins: ConnectorPlugin[] = [];
  for (const folder of folders) {
    for (const file of filesIn(folder)) {
      const connector = await load(file);
      const { name } = parse(file);
      if (plugins.some((plugin) => plugin.name === name))
        throw new StartError(`Two connectors are called ${name}; ${file} is the second one.`);
      const { type, version = "1" } = connector;
      plugins.push({ name, type, version, replaces: [], load: async () => connector });
    }
  }
  return plugins;
}

/** In the sources, the name `samsa` is that of the published package only at the root of the repository. */
const packageUrl = import.meta.url.endsWith(".ts")
  ? new URL("../../../../package.json", import.meta.url).href
  : import.meta.url;

/** Connectors find this package even if none is installed beside them, as with `npx samsa`. */
const resolve: ResolveHookSync = (specifier, context, nextResolve) => {
  try {
    return nextResolve(specifier, context);
  } catch (error) {
    if (!/^samsa(?:\/|$)/.test(specifier)) throw error;
    return nextResolve(specifier, { ...context, parentURL: packageUrl });
  }
};

function filesIn(folder: string): string[] {
  try {
    return readdirSync(folder)
      .filter((name) => endings.has(parse(name).ext) && !/\.(?:test|d)\.m?[jt]s$/.test(name))
      .toSorted()
      .map((name) => absolute(join(folder, name)));
  } catch (error) {
    throw new StartError(`The folder ${folder} with connectors cannot be read: ${messageWithCauses(error)}`);
  }
}

async function load(file: string): Promise<SourceConnector | SinkConnector> {
  const module = await import(pathToFileURL(file).href).catch((error: unknown) => {
    throw new StartError(`${file} cannot be loaded: ${messageWithCauses(error)}`, { cause: error });
  });
  const connector: Partial<SourceConnector | SinkConnector> = module.default ?? {};
  const isSource = connector.type === "source" && typeof connector.read === "function";
  const isSink = connector.type === "sink" && (connector.write ?? connector.open) !== undefined;
  if ((isSource || isSink) && typeof connector.config === "object") return connector as SourceConnector | SinkConnector;
  throw new StartError(
    `${file} is not a connector: its default export must be source({…}) or sink({…}) of samsa/connect.`,
  );
}
