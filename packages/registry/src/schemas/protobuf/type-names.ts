/**
 * Resolves the names of types by Protobuf's rule: from the innermost scope outwards, in the files that are imported.
 * The library also searches nested scopes and all files, and the root first, so it can choose another type with the same
 * name. It still resolves the names that only it accepts.
 */
import protobuf from "protobufjs";

type Scope = protobuf.NamespaceBase;

export interface ProtoFile {
  readonly imports: ProtoFile[];
  /** Files that import this one see these, too. */
  readonly publicImports: ProtoFile[];
}

type RootWithHook = new () => protobuf.Root & { _handleAdd(added: protobuf.ReflectionObject): void };
const LibraryRoot = protobuf.Root as unknown as RootWithHook;

export class ScopedRoot extends LibraryRoot {
  /** The file that is being parsed, and afterwards the schema's own. Undefined for well-known files, which all see. */
  file: ProtoFile | undefined;
  readonly #fileOf = new Map<protobuf.ReflectionObject, ProtoFile | undefined>();
  readonly #visibleFiles = new Map<ProtoFile, ReadonlySet<ProtoFile>>();

  /** The library would add an extension to a message at once, before the right one may be declared. */
  override _handleAdd(added: protobuf.ReflectionObject): void {
    if (!this.#fileOf.has(added)) this.#fileOf.set(added, this.file);
    if (!isExtension(added)) super._handleAdd(added);
  }

  /** Gives fields, extensions and methods the full names of their types. Call it once, after the last file. */
  qualifyTypeNames(): void {
    for (const [each, file] of [...this.#fileOf]) {
      const inFull = (name: string, scope: Scope | null) => this.findType(scope, name, file)?.fullName ?? name;
      if (each instanceof protobuf.Type) for (const field of each.fieldsArray) field.type = inFull(field.type, each);
      else if (each instanceof protobuf.Service)
        for (const method of each.methodsArray) {
          method.requestType = inFull(method.requestType, each);
          method.responseType = inFull(method.responseType, each);
        }
      else if (isExtension(each)) {
        each.type = inFull(each.type, each.parent);
        each.extend = inFull(each.extend, each.parent);
      }
    }
    for (const each of [...this.#fileOf.keys()]) if (isExtension(each)) super._handleAdd(each);
  }

  /** Undefined for a scalar, a full name, or a name that is in no enclosing scope. */
  findType(scope: Scope | null, name: string, file: ProtoFile | undefined): protobuf.Type | protobuf.Enum | undefined {
    if (name.startsWith(".") || Object.hasOwn(protobuf.types.basic, name)) return undefined;
    for (let each = scope; each !== null; each = each.parent) {
      let found: protobuf.ReflectionObject | null = each;
      for (const part of name.split(".")) found = found instanceof protobuf.Namespace ? found.get(part) : null;
      if ((found instanceof protobuf.Type || found instanceof protobuf.Enum) && this.#isVisible(found, file))
        return found;
    }
    return undefined;
  }

  #isVisible(type: protobuf.ReflectionObject, file: ProtoFile | undefined): boolean {
    const declaring = this.#fileOf.get(type);
    if (declaring === undefined || file === undefined || declaring === file) return true;
    const visible = this.#visibleFiles.getOrInsertComputed(file, () => importedFilesOf(file));
    return visible.has(declaring);
  }
}

function importedFilesOf({ imports }: ProtoFile): ReadonlySet<ProtoFile> {
  const files = new Set(imports);
  for (const { publicImports } of files) for (const each of publicImports) files.add(each);
  return files;
}

const isExtension = (object: protobuf.ReflectionObject): object is protobuf.Field & { extend: string } =>
  object instanceof protobuf.Field && object.extend !== undefined;
