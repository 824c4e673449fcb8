/** Protobuf as a format of the registry. */
import { messageOf } from "@samsa/env";
import protobuf from "protobufjs";
import { checkSchemaTextSize, stripBom, withLineFeeds } from "../json-text.ts";
import { InvalidSchema, type ParsedSchema, type SchemaSource } from "../schema.ts";
import { descriptorToProtoText, serializeFileDescriptor } from "./descriptors.ts";
import { addWellKnownImport } from "./known-imports.ts";
import { withProtoMapSyntax } from "./map-entries.ts";
import { checkMessageSizes } from "./message-sizes.ts";
import { normalizeProto } from "./normalize-proto.ts";
import {
  parseProtoStatements,
  printProtoStatements,
  protoMessageNamesOf,
  publicImportsOf,
} from "./proto-statements.ts";
import { type ProtoFile, ScopedRoot } from "./type-names.ts";

export interface ProtobufSchema extends ParsedSchema {
  readonly schemaType: "PROTOBUF";
  /** The top-level messages of the file, in order; those of its references are found through their fields. */
  readonly messages: readonly protobuf.Type[];
  /** Empty if there is no package. */
  readonly packageName: string;
}

/**
 * Throws InvalidSchema. Without `isStored` it also refuses field numbers that older registries accepted. `isLimited`
 * refuses messages that take long to parse.
 */
export function parseProtobuf(
  { schema, dependencies }: SchemaSource,
  { isStored = true, isLimited = false }: { readonly isStored?: boolean; readonly isLimited?: boolean } = {},
): ProtobufSchema {
  const text = textOf(schema);
  const references = new Map(Array.from(dependencies, ([name, each]) => [name, textOf(each)]));
  if (isLimited) checkMessageSizes([...references.values(), text]);
  const file = readFiles(text, references);
  const statements = parseProtoStatements(text);
  const hasEntries = [text, ...references.values()].some((each) => each.includes("map_entry"));
  const mapsIn = (each: string) => printProtoStatements(withProtoMapSyntax(parseProtoStatements(each)));
  const { root } = hasEntries
    ? readFiles(mapsIn(text), new Map(Array.from(references, ([name, each]) => [name, mapsIn(each)])))
    : file;
  const packageName = file.package ?? "";
  const messages = statements
    .flatMap(protoMessageNamesOf)
    .map((name) => root.lookupType(packageName === "" ? `.${name}` : `.${packageName}.${name}`));
  if (!isStored) messages.forEach(checkNumbers);
  return {
    schemaType: "PROTOBUF",
    messages,
    packageName,
    canonicalText: printProtoStatements(statements),
    normalizedText: () => printProtoStatements(normalizeProto(statements, file.root, packageName)),
    legacyText(isNormalized) {
      const moved = parseProtoStatements(textOf(schema, { isLegacy: true }));
      return printProtoStatements(isNormalized ? normalizeProto(moved, file.root, packageName) : moved, {
        movesGroups: true,
      });
    },
    textAs: (format) => (format === "serialized" ? serializeFileDescriptor(file, statements) : undefined),
  };
}

function readFiles(
  text: string,
  references: ReadonlyMap<string, string>,
): protobuf.IParserResult & { root: ScopedRoot } {
  const root = new ScopedRoot();
  // Well-known files are added as undefined.
  const files = new Map<string, ProtoFile | undefined>(Array.from(references.keys(), (name) => [name, newFile()]));
  for (const [name, reference] of references) {
    root.file = files.get(name);
    readFile(root, reference, files, `in the reference ${name}: `);
  }
  root.file = newFile();
  const file = readFile(root, text, files, "");
  try {
    root.qualifyTypeNames();
    root.resolveAll();
  } catch (error) {
    throw new InvalidSchema(messageOf(error));
  }
  return { ...file, root };
}

const newFile = (): ProtoFile => ({ imports: [], publicImports: [] });

const numberMax = 2 ** 29 - 1;

function checkNumbers(message: protobuf.Type): void {
  for (const { id, name } of message.fieldsArray)
    if (id < 1 || id > numberMax || (id >= 19_000 && id <= 19_999))
      throw new InvalidSchema(
        `the field ${message.name}.${name} has the number ${id}; valid are 1 to ${numberMax}, except 19000 to 19999`,
      );
  for (const nested of message.nestedArray) if (nested instanceof protobuf.Type) checkNumbers(nested);
}

/** Some clients send the compiled schema, a FileDescriptorProto, in base64. */
function textOf(schema: string, { isLegacy = false } = {}): string {
  checkSchemaTextSize(schema);
  return /^[A-Za-z0-9+/]+={0,2}$/.test(schema)
    ? descriptorToProtoText(Buffer.from(schema, "base64"), { isLegacy })
    : withLineFeeds(stripBom(schema));
}

function readFile(
  root: ScopedRoot,
  text: string,
  files: Map<string, ProtoFile | undefined>,
  prefix: string,
): protobuf.IParserResult {
  try {
    const own = root.file;
    const file = protobuf.parse(text, root);
    const needed = [...(file.imports ?? []), ...(file.weakImports ?? [])];
    own?.imports.push(...needed.flatMap((name) => files.get(name) ?? []));
    own?.publicImports.push(
      ...publicImportsOf(text.includes("public") ? parseProtoStatements(text) : []).flatMap(
        (name) => files.get(name) ?? [],
      ),
    );
    root.file = undefined;
    for (const name of needed) {
      if (files.has(name)) continue;
      const further = addWellKnownImport(root, name);
      if (further === undefined) throw new Error(`the import ${JSON.stringify(name)} is not among the references`);
      files.set(name, undefined);
      needed.push(...further);
    }
    root.file = own;
    return file;
  } catch (error) {
    throw new InvalidSchema(`${prefix}${messageOf(error)}`);
  }
}
