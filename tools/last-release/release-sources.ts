/** Divides the sources of a commit into the product and the code of its tests, and finds what a test uses of each. */
import { existsSync, realpathSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { type Binding, Modules } from "./modules.ts";

/** An export of the npm package. */
export interface PublicName {
  /** Such as `samsa/client`. */
  readonly entry: string;
  readonly name: string;
}

export interface Uses {
  /** Entry points of the package, `command`, and `package` for the file of `npm run pack`. */
  readonly interfaces: ReadonlySet<string>;
  /** Names and files of the product that the package does not offer. */
  readonly internals: ReadonlySet<string>;
  /** The test file, and the programs of its own that it starts. */
  readonly programs: ReadonlySet<string>;
}

/** With these a test has a clock, ports and seeds, and speaks the wire protocols. They stay those of the release. */
const utilities = /^packages\/(env|protocol|transport|values)\//;
const helperName = /\.test\.ts$|\/(testing|testdata)\/|\/test-[^/]*$/;

export class ReleaseSources {
  readonly root: string;
  readonly command: string;
  /** The source file of each entry point. */
  readonly entries: ReadonlyMap<string, string>;
  readonly modules: Modules;
  /** The package also exports code from folders named `testing`. */
  readonly #inLibrary: ReadonlySet<string>;
  readonly #publicNames = new Map<string, PublicName>();

  static async read(folder: string): Promise<ReleaseSources> {
    const root = realpathSync(folder);
    const { library } = await import(pathToFileURL(join(root, "packages/samsa/tools/library.mjs")).href);
    const entries = Object.entries<string>(library);
    return new ReleaseSources(
      root,
      new Map(entries.map(([name, file]) => [name === "index" ? "samsa" : `samsa/${name}`, file])),
    );
  }

  private constructor(root: string, entries: ReadonlyMap<string, string>) {
    this.root = root;
    this.command = join(root, "packages/samsa/src/main.ts");
    this.entries = entries;
    this.modules = new Modules(root, entries);
    this.#inLibrary = this.modules.loadedBy(entries.values());
    for (const [entry, file] of entries) {
      for (const name of this.modules.exportNames(file)) {
        const key = keyOf(this.modules.declarationOf({ file, name }));
        if (!this.#publicNames.has(key)) this.#publicNames.set(key, { entry, name });
      }
    }
  }

  kindOf(file: string): "product" | "utility" | "test code" {
    const path = this.#pathOf(file);
    if (utilities.test(path)) return "utility";
    if (!/^packages\/[^/]+\/src\/.*\.tsx?$/.test(path)) return "test code";
    return helperName.test(path) && !this.#inLibrary.has(file) ? "test code" : "product";
  }

  /** Also for a test that imports the name from the file that declares it. */
  publicNameOf(binding: Binding): PublicName | undefined {
    return this.#publicNames.get(keyOf(this.modules.declarationOf(binding)));
  }

  /** Follows the names that the test uses through its helpers. A function that it never names does not count. */
  usesOf(testFile: string): Uses {
    const uses = { interfaces: new Set<string>(), internals: new Set<string>(), programs: new Set<string>() };
    const visited = new Set<string>();

    const visitExport = (binding: Binding): void => {
      const kind = this.kindOf(binding.file);
      if (kind === "utility") return;
      if (binding.name === "*") {
        for (const name of this.modules.exportNames(binding.file)) visitExport({ ...binding, name });
        return;
      }
      const declaration = this.modules.declarationOf(binding);
      const entry = this.publicNameOf(binding)?.entry;
      if (entry !== undefined) uses.interfaces.add(entry);
      else if (kind === "product" || this.kindOf(declaration.file) === "product") uses.internals.add(binding.name);
      else if (this.kindOf(declaration.file) === "test code") visitLocal(declaration);
    };

    const visitLocal = ({ file, name }: Binding): void => {
      if (visited.has(keyOf({ file, name }))) return;
      visited.add(keyOf({ file, name }));
      const { imports, statements } = this.modules.read(file);
      const imported = imports.get(name);
      if (imported !== undefined) visitExport(imported);
      for (const { declares, text } of statements) if (declares.includes(name)) visitText(file, text);
    };

    const visitText = (file: string, text: string): void => {
      for (const name of new Set(text.match(/(?<![\w$]|[^.]\.)[A-Za-z_$][\w$]*/g))) visitLocal({ file, name });
      for (const [, specifier = ""] of text.matchAll(/\bimport\("([^"]+)"\)/g)) {
        const imported = this.modules.resolve(file, specifier);
        if (imported !== undefined) visitExport({ file: imported, name: "*" });
      }
      if (text.includes("npm run pack")) uses.interfaces.add("package");
      if (text.includes('/pack.ts"')) uses.internals.add("pack.ts");
      for (const path of this.#filesNamedIn(file, text)) {
        if (path === this.command) uses.interfaces.add("command");
        else if (this.kindOf(path) === "product") uses.internals.add(this.#pathOf(path));
        else if (this.kindOf(path) === "test code") visitProgram(path);
      }
    };

    const visitProgram = (program: string): void => {
      if (uses.programs.has(program)) return;
      uses.programs.add(program);
      for (const file of this.modules.loadedBy([program], (each) => this.kindOf(each) === "test code")) {
        if (this.kindOf(file) !== "test code") continue;
        for (const { declares, text } of this.modules.read(file).statements)
          if (file === program || declares.length === 0) visitText(file, text);
      }
    };

    visitProgram(testFile);
    return uses;
  }

  /** Tests start programs by their paths: from the root, or from their own folder, also as `"..", "main.ts"`. */
  #filesNamedIn(file: string, text: string): string[] {
    const paths = text.replaceAll('..", "', "../").match(/(?<=(?<!import\()"|\$\{root\}\/)[\w./-]+\.ts(?=")/g) ?? [];
    return paths.flatMap((path) => [join(dirname(file), path), join(this.root, path)].find(existsSync) ?? []);
  }

  #pathOf(file: string): string {
    return relative(this.root, file).replaceAll("\\", "/");
  }
}

const keyOf = ({ file, name }: Binding): string => `${file}#${name}`;

export const usesOnlyPublicInterfaces = ({ interfaces, internals }: Uses): boolean =>
  interfaces.size > 0 && internals.size === 0;
