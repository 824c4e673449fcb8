/** Reads the imports, exports and top-level statements of the source files of a commit. Types are left out. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseSync } from "rolldown/utils";
import { glob } from "../glob.ts";

/** An export of a file. The name `*` stands for all of them. */
export interface Binding {
  readonly file: string;
  readonly name: string;
}

export interface Statement {
  /** Empty if the statement only has effects. */
  readonly declares: readonly string[];
  readonly text: string;
}

export interface Module {
  /** By their local names. */
  readonly imports: ReadonlyMap<string, Binding>;
  /** An export of the module's own has its local name. */
  readonly exports: ReadonlyMap<string, Binding>;
  /** The files of `export * from`. */
  readonly forwards: readonly string[];
  /** The files that it loads, also with `import()`. */
  readonly loads: readonly string[];
  readonly statements: readonly Statement[];
}

const noModule: Module = { imports: new Map(), exports: new Map(), forwards: [], loads: [], statements: [] };

/** All paths are absolute. Other people's packages are ignored. */
export class Modules {
  readonly #specifiers = new Map<string, string>();
  readonly #modules = new Map<string, Module>();

  /** `entries` has the source file of each entry point of the package, such as `samsa/client`. */
  constructor(root: string, entries: ReadonlyMap<string, string>) {
    for (const path of glob("{packages,tests}/*/package.json", { cwd: root })) {
      const { name, exports = {} } = JSON.parse(readFileSync(join(root, path), "utf8"));
      for (const [key, target] of Object.entries<string | { default: string }>(exports)) {
        const file = typeof target === "string" ? target : target.default;
        this.#specifiers.set(`${name}${key.slice(1)}`, join(root, dirname(path), file));
      }
    }
    for (const [specifier, file] of entries) this.#specifiers.set(specifier, file);
  }

  resolve(importer: string, specifier: string): string | undefined {
    if (specifier.startsWith(".")) return join(dirname(importer), specifier);
    const pattern = specifier.replace(/[^/]*$/, "*");
    const last = specifier.slice(pattern.length - 1);
    return this.#specifiers.get(specifier) ?? this.#specifiers.get(pattern)?.replace("*", last);
  }

  read(file: string): Module {
    const module = this.#modules.get(file) ?? this.#parse(file);
    this.#modules.set(file, module);
    return module;
  }

  exportNames(file: string): string[] {
    const { exports, forwards } = this.read(file);
    return [...new Set([...exports.keys(), ...forwards.flatMap((each) => this.exportNames(each))])];
  }

  /** Follows exports and imports to the file that declares the name, and returns its local name there. */
  declarationOf({ file, name }: Binding): Binding {
    const { exports, imports, forwards } = this.read(file);
    const exported = exports.get(name);
    const forwarded = exported ? undefined : forwards.find((each) => this.exportNames(each).includes(name));
    if (forwarded !== undefined) return this.declarationOf({ file: forwarded, name });
    if (exported === undefined) return { file, name };
    const next = exported.file === file ? imports.get(exported.name) : exported;
    return next === undefined ? exported : this.declarationOf(next);
  }

  /** Returns the files and all that they load. The files for which `isOpened` is false are not looked into. */
  loadedBy(files: Iterable<string>, isOpened: (file: string) => boolean = () => true): Set<string> {
    const loaded = new Set(files);
    for (const file of loaded) if (isOpened(file)) for (const next of this.read(file).loads) loaded.add(next);
    return loaded;
  }

  #parse(file: string): Module {
    if (!/\.(tsx?|mjs)$/.test(file) || !existsSync(file)) return noModule;
    const source = readFileSync(file, "utf8");
    const parsed = parseSync(file, source);
    const imports = new Map<string, Binding>();
    const exports = new Map<string, Binding>();
    const forwards: string[] = [];
    const specifiers = parsed.module.dynamicImports.map(({ moduleRequest: { start, end } }) =>
      source.slice(start + 1, end - 1),
    );
    for (const { moduleRequest, entries, start } of parsed.module.staticImports) {
      if (!source.startsWith("import type ", start)) specifiers.push(moduleRequest.value);
      const from = this.resolve(file, moduleRequest.value);
      for (const { isType, localName, importName } of entries)
        if (!isType && from !== undefined) imports.set(localName.value, { file: from, name: importName.name ?? "*" });
    }
    for (const { entries, start } of parsed.module.staticExports) {
      for (const { isType, moduleRequest, exportName, importName, localName } of entries) {
        if (moduleRequest && !source.startsWith("export type ", start)) specifiers.push(moduleRequest.value);
        if (isType) continue;
        const from = moduleRequest ? this.resolve(file, moduleRequest.value) : undefined;
        if (exportName.name === null) forwards.push(...(from === undefined ? [] : [from]));
        else if (from === undefined) exports.set(exportName.name, { file, name: localName.name ?? exportName.name });
        else exports.set(exportName.name, { file: from, name: importName.name ?? "*" });
      }
    }
    const loads = specifiers.flatMap((specifier) => this.resolve(file, specifier) ?? []);
    let statements: Statement[] | undefined;
    return {
      ...{ imports, exports, forwards, loads },
      // The syntax tree takes most of the time, and is only needed for the code of tests.
      get statements() {
        statements ??= statementsOf(parsed.program.body, source);
        return statements;
      },
    };
  }
}

function statementsOf(body: ReturnType<typeof parseSync>["program"]["body"], source: string): Statement[] {
  return body.flatMap((statement): Statement[] => {
    const node = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
    if (node === null || /^(Import|ExportAll|TS)/.test(node.type)) return [];
    const text = source.slice(node.start, node.end);
    if (node.type === "FunctionDeclaration" || node.type === "ClassDeclaration")
      return [{ declares: [node.id?.name ?? "default"], text }];
    if (node.type !== "VariableDeclaration") return [{ declares: [], text }];
    const declares = node.declarations.flatMap(({ id }) => (id.type === "Identifier" ? [id.name] : []));
    return [{ declares, text }];
  });
}
