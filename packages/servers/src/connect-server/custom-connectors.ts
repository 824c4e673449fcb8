/**
 * Connectors and transforms of the user. Each TypeScript or JavaScript file of a folder exports one as its default, and an
 * npm package exports any number.
 */
import { existsSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { createRequire, findPackageJSON, type ResolveHookSync, registerHooks } from "node:module";
import { resolve as absolute, dirname, isAbsolute, join, parse, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { StartError } from "@samsa/commands/calling";
import { isWithinFolder } from "@samsa/commands/properties";
import {
  type ConnectorPlugin,
  type CustomTransform,
  customTransformPlugin,
  messageWithCauses,
  type TransformPlugin,
} from "@samsa/connect";
import type { SinkConnector, SourceConnector } from "@samsa/connect/connector";

type Definition = SourceConnector | SinkConnector | CustomTransform;

interface FoundPlugin {
  readonly name: string;
  readonly definition: Definition;
  /** The file or the package. */
  readonly origin: string;
  readonly version: string;
}

export interface CustomPlugins {
  readonly connectors: readonly ConnectorPlugin[];
  readonly transforms: readonly TransformPlugin[];
}

const endings: ReadonlySet<string> = new Set([".ts", ".mts", ".js", ".mjs"]);
const declarations = "source({…}), sink({…}) or transform(…) of samsa/connect";

/**
 * `sources`: folders and packages. `files`: the folders that connectors write to. Rejects with `StartError` if a file
 * cannot be loaded, or if a connector could write one that is.
 */
export async function loadCustomPlugins(
  sources: readonly string[],
  files: readonly string[],
  warn: (message: string) => void,
): Promise<CustomPlugins> {
  if (sources.length > 0) registerHooks?.({ resolve });
  const found: FoundPlugin[] = [];
  for (const source of sources) {
    const npm = packageOf(source);
    const modules = npm === undefined ? filesIn(source) : [];
    const locations =
      npm === undefined ? [source, ...modules] : [dirname(npm.manifest), join(npm.folder, "node_modules")];
    // Any folder of a package can have code.
    const overlaps = (folder: string, location: string): boolean =>
      contains(folder, location) || (npm !== undefined && contains(location, folder));
    const open = files.find((folder) => locations.some((location) => overlaps(folder, location)));
    if (open !== undefined)
      throw new StartError(
        `--connectors ${source} overlaps --files ${open}, where every connector can write, and so add code. Choose separate folders.`,
      );
    if (npm === undefined && modules.length === 0)
      warn(`--connectors ${source} has no TypeScript or JavaScript files. For an npm package, give its name.`);
    found.push(...(await (npm === undefined ? loadFiles(modules) : loadPackage(npm))));
  }
  const connectors: ConnectorPlugin[] = [];
  const transforms: TransformPlugin[] = [];
  for (const plugin of found) {
    const { name, definition, origin, version } = plugin;
    const first = found.find((each) => each.name === name);
    if (first?.origin !== origin || first.definition !== definition)
      throw new StartError(`Two connectors are called ${name}; the second is from ${origin}. Rename or remove one.`);
    // A package can export it as the default and by the same name.
    if (first !== plugin) continue;
    if (definition.type === "transform") transforms.push(customTransformPlugin(name, definition));
    else {
      const { type } = definition;
      connectors.push({
        name,
        type,
        version: definition.version ?? version,
        replaces: [],
        load: async () => definition,
      });
    }
  }
  return { connectors, transforms };
}

/** Compares the paths both as they are written and behind symbolic links, which `npm link` and workspaces create. */
function contains(folder: string, path: string): boolean {
  const formsOf = (given: string): string[] => (existsSync(given) ? [given, realpathSync(given)] : [given]);
  return formsOf(folder).some((root) => formsOf(path).some((each) => isWithinFolder(root, each)));
}

interface NpmPackage {
  readonly name: string;
  /** The folder from which it is resolved. */
  readonly folder: string;
  readonly manifest: string;
}

/** Undefined for a folder. In an npm script, the command line has already put the caller's directory before the name. */
function packageOf(source: string): NpmPackage | undefined {
  const [, before = "", name] = /^(.*?\/)??((?:@[\w.~-]+\/)?\w[\w.~-]*)$/.exec(source.replaceAll(sep, "/")) ?? [];
  if (name === undefined || existsSync(source) || (before !== "" && !isAbsolute(before))) return undefined;
  const folder = absolute(before);
  try {
    const manifest = findPackageJSON(name, pathToFileURL(join(folder, "package.json")));
    if (manifest !== undefined) return { name, folder, manifest };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ERR_MODULE_NOT_FOUND") throw error;
  }
  throw new StartError(
    `--connectors ${source} is neither a folder nor an installed package. If it is a package: npm install ${name}`,
  );
}

/** In the sources, the name `samsa` is that of the published package only at the root of the repository. */
const packageUrl = import.meta.url.endsWith(".ts")
  ? new URL("../../../../package.json", import.meta.url).href
  : import.meta.url;

/** Lets `import` resolve a package from the user's folder instead of this file. */
const packageScheme = "samsa-package:";

/** Connectors find this package even if none is installed beside them, as with `npx samsa`. */
const resolve: ResolveHookSync = (specifier, context, nextResolve) => {
  if (specifier.startsWith(packageScheme)) {
    const { pathname, searchParams } = new URL(specifier);
    return nextResolve(pathname, { ...context, parentURL: searchParams.get("from") ?? undefined });
  }
  try {
    return nextResolve(specifier, context);
  } catch (error) {
    if (!/^samsa(?:\/|$)/.test(specifier) || context.parentURL === packageUrl) throw error;
    // For `require`, `nextResolve` ignores another parent.
    if (context.conditions.includes("require"))
      return { url: pathToFileURL(createRequire(packageUrl).resolve(specifier)).href, shortCircuit: true };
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

function importOrRefuse(specifier: string, origin: string): Promise<Readonly<Record<string, unknown>>> {
  return import(specifier).catch((error: unknown) => {
    throw new StartError(`${origin} cannot be loaded: ${messageWithCauses(error)}`, { cause: error });
  });
}

async function loadFiles(files: readonly string[]): Promise<FoundPlugin[]> {
  const found: FoundPlugin[] = [];
  for (const file of files) {
    const { default: definition } = await importOrRefuse(pathToFileURL(file).href, file);
    if (!isDefinition(definition))
      throw new StartError(`${file} is not a connector: its default export must be ${declarations}.`);
    found.push({ name: parse(file).name, definition, origin: file, version: "1" });
  }
  return found;
}

/** The default export has the package's short name, and other exports have their own. */
async function loadPackage({ name, folder, manifest }: NpmPackage): Promise<FoundPlugin[]> {
  const from = pathToFileURL(join(folder, "package.json")).href;
  // Bun has no hooks.
  const specifier =
    registerHooks === undefined
      ? pathToFileURL(createRequire(from).resolve(name)).href
      : `${packageScheme}${name}?${new URLSearchParams({ from })}`;
  const { "module.exports": commonJs, ...module } = await importOrRefuse(specifier, name);
  const exported = commonJs === undefined || isDefinition(commonJs) ? module : (commonJs ?? {});
  // TextDecoder drops a byte order mark, which npm accepts.
  const { version = "1" } = JSON.parse(new TextDecoder().decode(readFileSync(manifest)));
  const shortName = name.replace(/^(?:@[^/]+\/)?(?:samsa-(?:connector|transform)-)?/, "");
  const found = Object.entries(exported).flatMap(([key, definition]) =>
    isDefinition(definition) ? [{ name: key === "default" ? shortName : key, definition, origin: name, version }] : [],
  );
  if (found.length === 0) throw new StartError(`The package ${name} does not export ${declarations}.`);
  return found;
}

function isDefinition(value: unknown): value is Definition {
  const given = (value ?? {}) as Partial<Definition>;
  if (typeof given.config !== "object") return false;
  if (given.type === "transform") return typeof given.apply === "function";
  if (given.type === "source") return typeof given.read === "function";
  return given.type === "sink" && (given.write ?? given.open) !== undefined;
}
