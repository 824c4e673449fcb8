/** All that a configuration can name: connectors, converters, transforms and predicates. */
import type { SettingDefinitions, SinkConnector, SourceConnector } from "../connector/index.ts";
import { builtInConverters, builtInHeaderConverters } from "../converters/index.ts";
import { builtInPredicates, builtInTransforms, type TransformPlugin } from "../transforms/index.ts";
import { formatReplacementHint } from "./java-classes/replacements.ts";
import { formatDidYouMeanHint } from "./nearest-name.ts";

export interface ConnectorPlugin {
  /** The name for `connector.class`. */
  readonly name: string;
  readonly type: "source" | "sink";
  readonly version: string;
  /** The Java classes that it replaces. */
  readonly replaces: readonly string[];
  /** Built-in sources never change a record that they have yielded, so the worker needs no copy of it. */
  readonly isBuiltIn?: boolean;
  /** Connectors are loaded when they are first used, since their libraries are large. */
  load(): Promise<SourceConnector | SinkConnector>;
}

interface Named {
  readonly names: readonly string[];
}

export type PluginType = "source" | "sink" | "transformation" | "predicate" | "converter" | "header_converter";

export interface ListedPlugin {
  readonly class: string;
  readonly type: PluginType;
  readonly version: string;
}

/** A Java class may be written without its package, and without its last word. */
function isNamed(names: readonly string[], written: string): boolean {
  return names.some((name) => {
    const short = name.slice(name.lastIndexOf(".") + 1);
    return [name, short, short.replace(/(?:Connector|Converter)$/, "")].includes(written);
  });
}

export function findPlugin<Plugin extends Named>(plugins: readonly Plugin[], written: string): Plugin | undefined {
  return plugins.find(({ names }) => names[0] === written) ?? plugins.find(({ names }) => isNamed(names, written));
}

export class PluginRegistry {
  readonly connectors: readonly ConnectorPlugin[];
  readonly transforms: readonly TransformPlugin[];
  readonly #version: string;

  constructor(
    connectors: readonly ConnectorPlugin[],
    version: string,
    customTransforms: readonly TransformPlugin[] = [],
  ) {
    this.transforms = [...customTransforms, ...builtInTransforms];
    this.connectors = connectors;
    this.#version = version;
  }

  connector(written: string): ConnectorPlugin | undefined {
    const named = this.connectors.map((plugin) => ({ plugin, names: [plugin.name, ...plugin.replaces] }));
    return findPlugin(named, written)?.plugin;
  }

  /** The message if there is no connector of this name. */
  unknown(written: string): string {
    const names = this.connectors.map(({ name }) => name).join(", ");
    if (written === "") return `The configuration needs connector.class. Available connectors are ${names}.`;
    const known = this.connectors.flatMap(({ name, replaces }) => [name, ...replaces]);
    const shown = written.slice(0, 200);
    return `There is no connector ${shown}.${formatReplacementHint(shown) ?? formatDidYouMeanHint(written, known)} Available connectors are: ${names}.`;
  }

  /** A transform, predicate or converter. */
  other(written: string): { readonly config: SettingDefinitions } | undefined {
    const name = written.replace(/\$(?:Key|Value)$/, "");
    return (
      findPlugin(this.transforms, name) ??
      findPlugin(builtInPredicates, name) ??
      findPlugin(builtInConverters, name) ??
      findPlugin(builtInHeaderConverters, name)
    );
  }

  /** The connectors, or everything, as `/connector-plugins` lists it. */
  list(isAll: boolean): ListedPlugin[] {
    const connectors = this.connectors
      .map(({ name, type, version }) => ({ class: name, type, version }))
      .toSorted((a, b) => (a.type + a.class < b.type + b.class ? -1 : 1));
    if (!isAll) return connectors;
    const byName = (a: ListedPlugin, b: ListedPlugin) => (a.class < b.class ? -1 : 1);
    const others = (type: PluginType, plugins: readonly Named[]) =>
      plugins.map(({ names }) => ({ class: names.at(-1) ?? "", type, version: this.#version })).toSorted(byName);
    return [
      ...connectors,
      ...this.transforms
        .flatMap(({ names, hasSides }) => {
          const name = names.at(-1) ?? "";
          const classes = hasSides === true ? [`${name}$Key`, `${name}$Value`] : [name];
          return classes.map((each) => ({ class: each, type: "transformation" as const, version: this.#version }));
        })
        .toSorted(byName),
      ...others("predicate", builtInPredicates),
      ...others("converter", builtInConverters),
      ...others("header_converter", builtInHeaderConverters),
    ];
  }
}
