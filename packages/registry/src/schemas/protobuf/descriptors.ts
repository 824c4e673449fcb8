/**
 * Compiled schemas (FileDescriptorProto), which some clients send and request instead of the text. Custom options are
 * not kept.
 */
import { messageOf } from "@samsa/env";
import protobuf from "protobufjs";
import descriptors, { type IDescriptorProto, type IFieldDescriptorProto } from "protobufjs/ext/descriptor.js";
import { toLegacyDescriptor } from "../../compat/protobuf-descriptors.ts";
import { InvalidSchema } from "../schema.ts";
import { type ProtoStatement, protoKeywordOf, publicImportsOf } from "./proto-statements.ts";

const { FeatureSet, FileDescriptorProto, FileOptions } = descriptors as unknown as {
  readonly [name: string]: protobuf.Type;
} & {
  readonly FeatureSet: protobuf.Type;
  readonly FileDescriptorProto: protobuf.Type;
  readonly FileOptions: protobuf.Type;
};

/** In base64. */
export function serializeFileDescriptor(file: protobuf.IParserResult, statements: readonly ProtoStatement[]): string {
  const scope = file.package === undefined ? file.root : (file.root.lookup(file.package) as protobuf.NamespaceBase);
  const syntax = syntaxOf(statements);
  const compile = <T extends protobuf.ReflectionObject>(keyword: string, toDescriptor: (type: T) => object) =>
    statements.flatMap((statement) => {
      const { tokens, body } = statement;
      if (protoKeywordOf(statement) !== keyword || body === undefined) return [];
      const compiled: { options?: { features?: unknown } } = toDescriptor(scope.get(tokens.at(-1) ?? "") as T);
      // The library copies the features of the file to its types, where protoc refuses most of them.
      const { features } = FileOptions.fromObject(fileOptionsOf(body)) as { readonly features?: unknown };
      if (compiled.options) compiled.options.features = features;
      return compiled;
    });
  const descriptor = FileDescriptorProto.fromObject({
    name: "schema.proto",
    package: file.package ?? "",
    syntax: syntax.startsWith("proto") ? syntax : "editions",
    ...(syntax.startsWith("proto") ? {} : { edition: `EDITION_${syntax}` }),
    dependency: file.imports ?? [],
    publicDependency: publicImportsOf(statements).map((name) => file.imports?.indexOf(name)),
    options: FileOptions.fromObject(fileOptionsOf(statements)),
  }) as protobuf.Message & { messageType: unknown[]; enumType: unknown[]; service: unknown[] };
  descriptor.messageType = compile<protobuf.Type>("message", (type) =>
    correctDescriptor(type, type.toDescriptor(syntax), statements),
  );
  descriptor.enumType = compile<protobuf.Enum>("enum", (type) => type.toDescriptor());
  descriptor.service = compile<protobuf.Service>("service", (service) => service.toDescriptor());
  return Buffer.from(FileDescriptorProto.encode(descriptor).finish()).toString("base64");
}

function syntaxOf(statements: readonly ProtoStatement[]): string {
  const found = statements.find((each) => ["syntax", "edition"].includes(protoKeywordOf(each)));
  return found?.tokens.at(-1)?.slice(1, -1) ?? "proto2";
}

function fileOptionsOf(statements: readonly ProtoStatement[]): { readonly [name: string]: unknown } {
  const simple = statements.filter(({ tokens }) => tokens[0] === "option" && tokens[2] === "=" && tokens.length === 4);
  const options = simple.map(({ tokens: [, name = "", , value = ""] }) => {
    const isTrue = value === "true" || (value === "false" ? false : undefined);
    return [protobuf.util.camelCase(name), isTrue ?? value.replaceAll('"', "")] as const;
  });
  // Features are set as `features.name = VALUE`, or as `features = { name: VALUE }`.
  const features = statements.flatMap(({ tokens }) => {
    const text = tokens[0] === "option" && tokens[1]?.startsWith("features") ? tokens.join(" ") : "";
    return Array.from(text.matchAll(/(?:features\.| )(\w+) [=:] (\w+)/g), ([, name = "", value]) => [
      protobuf.util.camelCase(name),
      value,
    ]);
  });
  return {
    ...Object.fromEntries(options.filter(([name]) => name in FileOptions.fields)),
    ...(features.length > 0 && { features: Object.fromEntries(features) }),
  };
}

/**
 * Gives the result of protoc. `toDescriptor` shortens the names of types, which other programs cannot resolve, and
 * changes defaults. `scope` has the statement that declares the message.
 */
function correctDescriptor(
  type: protobuf.Type,
  descriptor: IDescriptorProto,
  scope: readonly ProtoStatement[],
): IDescriptorProto {
  const { body = [] } = scope.find((each) => each.body && declaredNameOf(each) === type.name) ?? {};
  const statements = body.flatMap((each) => (protoKeywordOf(each) === "oneof" && each.body) || each);
  const byName = new Map(statements.map((each) => [declaredNameOf(each), each.tokens]));
  const oneofNames = new Map(
    body.flatMap(({ tokens: [keyword, name = ""] }) =>
      keyword === "oneof" ? [[protobuf.util.camelCase(name), name]] : [],
    ),
  );
  for (const oneof of descriptor.oneofDecl ?? []) oneof.name = oneofNames.get(oneof.name ?? "") ?? oneof.name ?? "";
  // The library puts the entry types of maps first. Message indexes do not count them, so they must come last.
  const others = [...(descriptor.nestedType ?? [])];
  const entries = others.splice(0, type.fieldsArray.filter(({ map }) => map).length);
  descriptor.nestedType = [...others, ...entries];
  for (const [index, field] of type.fieldsArray.entries()) {
    const written = descriptor.field?.[index];
    if (written === undefined) continue;
    const { resolvedType } = field;
    if (written.defaultValue)
      written.defaultValue = exactDefaultOf(field, byName.get(written.name)) ?? written.defaultValue;
    if (field.delimited && resolvedType instanceof protobuf.Type) {
      if ("group" in resolvedType && resolvedType.group) written.name = resolvedType.name.toLowerCase();
      else written.type = messageTypeNumber;
    }
    if (field.map) {
      const entry = entries.shift();
      if (entry === undefined) continue;
      entry.name = `${protobuf.util.ucFirst(protobuf.util.jsonName(written.name ?? ""))}Entry`;
      written.typeName = `${type.fullName}.${entry.name}`;
      const value = entry.field?.[1];
      if (value !== undefined && resolvedType !== null) value.typeName = resolvedType.fullName;
    } else if (resolvedType !== null) written.typeName = resolvedType.fullName;
    if (written.options?.packed !== undefined && field.options?.packed === undefined) delete written.options.packed;
  }
  const nested = type.nestedArray.filter((each) => each instanceof protobuf.Type);
  for (const [index, each] of nested.entries()) correctDescriptor(each, others[index] ?? {}, body);
  return syntheticLast(type, descriptor);
}

/** TYPE_MESSAGE, which delimited fields also have in editions. */
const messageTypeNumber = 11;

/** The name of a field or group precedes its number. */
function declaredNameOf({ tokens }: ProtoStatement): string | undefined {
  return tokens.at(tokens.includes("=") ? tokens.indexOf("=") - 1 : -1);
}

/** The default in the tokens of a field, if the library changes it: it rounds integers, and misreads escapes. */
function exactDefaultOf({ type }: protobuf.Field, tokens: readonly string[] = []): string | undefined {
  const start = tokens.findLastIndex((token, index) => token === "default" && tokens[index + 1] === "=") + 2;
  const value = tokens.slice(
    start,
    tokens.findIndex((token, index) => index > start && /^[,\]]$/.test(token)),
  );
  if (type === "string") return Buffer.from(value.map(unescapeLiteral).join(""), "latin1").toString();
  if (type === "bytes")
    return value
      .map(unescapeLiteral)
      .join("")
      .replaceAll(
        /[^ -~]|["'\\]/g,
        (byte) => `\\${byte >= " " && byte <= "~" ? byte : byte.charCodeAt(0).toString(8).padStart(3, "0")}`,
      );
  const text = value.join("");
  if (type === "float" || type === "double") return /^(-?inf|-?nan|-0(\.0*)?)$/.test(text) ? text : undefined;
  const [, sign, digits] = (type.endsWith("64") && /^(-?)(0x[\da-f]+|0[0-7]*|[1-9]\d*)$/i.exec(text)) || [];
  return digits && `${sign}${BigInt(digits.replace(/^0(?=\d)/, "0o"))}`;
}

const escapedControls: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13 };

/** Returns the bytes of a quoted literal, as one character each. */
function unescapeLiteral(literal: string): string {
  const toBytes = (text: string) => Buffer.from(text).toString("latin1");
  return toBytes(literal.slice(1, -1)).replaceAll(
    /\\(?:([0-7]{1,3})|[xX](\p{AHex}{1,2})|U(00(?:0\p{AHex}|10)\p{AHex}{4})|(u\p{AHex}{4}(?:\\u\p{AHex}{4})*)|(.))/gu,
    (_, octal, hex, point, units, other) => {
      if (point) return toBytes(String.fromCodePoint(Number(`0x${point}`)));
      if (units) return toBytes(JSON.parse(`"\\${units}"`));
      const byte = octal ? Number(`0o${octal}`) & 255 : hex ? Number(`0x${hex}`) : escapedControls[other];
      return byte === undefined ? other : String.fromCharCode(byte);
    },
  );
}

/** Each `optional` field of proto3 has a synthetic oneof, and these must come after all others. */
function syntheticLast(type: protobuf.Type, descriptor: IDescriptorProto): IDescriptorProto {
  const isSynthetic = (index: number) =>
    type.oneofsArray[index]?.fieldsArray.every(({ options }) => options?.proto3_optional === true) === true;
  const order = type.oneofsArray.map((_, index) => index);
  order.sort((a, b) => Number(isSynthetic(a)) - Number(isSynthetic(b)) || a - b);
  const declared = descriptor.oneofDecl ?? [];
  descriptor.oneofDecl = order.flatMap((index) => declared[index] ?? []);
  for (const field of descriptor.field ?? [])
    if (Object.hasOwn(field, "oneofIndex") && field.oneofIndex !== undefined)
      field.oneofIndex = order.indexOf(field.oneofIndex);
  return descriptor;
}

/** Returns the text of a compiled schema. Throws InvalidSchema. `isLegacy` gives the text of an earlier release. */
export function descriptorToProtoText(bytes: Uint8Array, { isLegacy = false } = {}): string {
  let file: Descriptor;
  try {
    file = FileDescriptorProto.toObject(FileDescriptorProto.decode(bytes), {
      enums: String,
      longs: String,
    }) as Descriptor;
  } catch (error) {
    throw new InvalidSchema(`the schema is neither .proto text nor a serialized file descriptor: ${messageOf(error)}`);
  }
  const { syntax = "proto2", edition = "" } = file;
  if (isLegacy) file = toLegacyDescriptor(file);
  const publicImports = new Set(file.publicDependency ?? []);
  return [
    syntax === "editions" ? `edition = "${edition.replace("EDITION_", "")}";` : `syntax = "${syntax}";`,
    file.package ? `package ${file.package};` : "",
    ...(file.dependency ?? []).map((name, index) => `import ${publicImports.has(index) ? "public " : ""}"${name}";`),
    ...optionsOf(file.options, FileOptions).map((option) => `option ${option};`),
    ...(file.messageType ?? []).map((message) => messageText(message, syntax, file.extension)),
    ...(file.enumType ?? []).map((each) => enumText(each, syntax)),
    ...extensionTexts(file.extension, syntax),
    ...(file.service ?? []).map(serviceText),
  ].join("\n");
}

/** The part of a FileDescriptorProto that is printed, with the names of enums' values. */
export interface Descriptor {
  readonly name?: string;
  readonly package?: string;
  readonly syntax?: string;
  readonly edition?: string;
  readonly dependency?: readonly string[];
  readonly publicDependency?: readonly number[];
  readonly options?: Options;
  readonly messageType?: readonly Message[];
  readonly enumType?: readonly EnumDescriptor[];
  readonly extension?: readonly Field[];
  readonly service?: readonly ServiceDescriptor[];
}
interface Options {
  readonly [name: string]: unknown;
}
interface Range {
  readonly start?: number;
  readonly end?: number;
}
export interface Message {
  readonly name?: string;
  readonly field?: readonly Field[];
  readonly nestedType?: readonly Message[];
  readonly enumType?: readonly EnumDescriptor[];
  readonly extension?: readonly Field[];
  readonly extensionRange?: readonly Range[];
  readonly oneofDecl?: readonly { readonly name?: string }[];
  readonly options?: Options;
  readonly reservedRange?: readonly Range[];
  readonly reservedName?: readonly string[];
}
export type Field = Omit<IFieldDescriptorProto, "type" | "label" | "options"> & {
  readonly type?: string;
  readonly label?: string;
  readonly options?: Options;
};
interface EnumDescriptor {
  readonly name?: string;
  readonly value?: readonly { readonly name?: string; readonly number?: number; readonly options?: Options }[];
  readonly options?: Options;
  readonly reservedRange?: readonly Range[];
  readonly reservedName?: readonly string[];
}
interface ServiceDescriptor {
  readonly name?: string;
  readonly method?: readonly {
    readonly name?: string;
    readonly inputType?: string;
    readonly outputType?: string;
    readonly clientStreaming?: boolean;
    readonly serverStreaming?: boolean;
    readonly options?: Options;
  }[];
}

/** `extensions`: those of the same scope. One of them may declare the message as a group. */
function messageText(message: Message, syntax: string, extensions: readonly Field[] = []): string {
  const group = extensions.find((field) => isGroup(field, syntax) && lastPart(field.typeName) === message.name);
  if (group !== undefined) return extensionText(group, syntax, { nestedType: [message] });
  return `message ${message.name} {\n${messageBody(message, syntax)}}`;
}

function messageBody(message: Message, syntax: string): string {
  const nested = message.nestedType ?? [];
  // Entry types that precede another message stay in the text, because message indexes count them.
  const declared = nested.slice(0, nested.findLastIndex(({ options }) => options?.mapEntry !== true) + 1);
  const entries = new Map(nested.slice(declared.length).map((entry) => [entry.name, entry]));
  const groups = new Map<string | undefined, Field>(
    (message.field ?? []).filter((field) => isGroup(field, syntax)).map((field) => [lastPart(field.typeName), field]),
  );
  const line = (field: Field) => fieldText(field, syntax, message, entries);
  const isIn = (field: Field, oneof: number) =>
    Object.hasOwn(field, "oneofIndex") && field.oneofIndex === oneof && field.proto3Optional !== true;
  const oneofs = (message.oneofDecl ?? []).map(({ name }, index) => {
    const fields = (message.field ?? []).filter((field) => isIn(field, index));
    return fields.length === 0 ? "" : `oneof ${name} {\n${fields.map(line).join("\n")}\n}`;
  });
  // A group that follows a message stays behind it, for the same reason.
  const first = declared.findIndex(({ name }) => !groups.has(name));
  const types = new Set(
    (first === -1 ? [] : declared.slice(first)).map((each) => {
      const group = groups.get(each.name);
      return group === undefined ? messageText(each, syntax, message.extension) : line(group);
    }),
  );
  const fields = (message.field ?? []).filter(
    (field) => !Object.hasOwn(field, "oneofIndex") || field.proto3Optional === true,
  );
  const lines = [
    ...reservedTexts(message, 1, syntax),
    ...optionsOf(message.options, descriptors.MessageOptions).map((option) => `option ${option};`),
    ...fields.map(line).filter((text) => !types.has(text)),
    ...oneofs,
    ...(message.extensionRange ?? []).map(({ start = 0, end = 0 }) => `extensions ${start} to ${end - 1};`),
    ...types,
    ...(message.enumType ?? []).map((each) => enumText(each, syntax)),
    ...extensionTexts(message.extension, syntax),
  ];
  return lines.map((each) => `${each}\n`).join("");
}

function fieldText(
  field: Field,
  syntax: string,
  message: Message,
  entries: ReadonlyMap<string | undefined, Message>,
): string {
  const { name, number, label = "LABEL_OPTIONAL", typeName } = field;
  const isNested = !typeName?.startsWith(".") || typeName.endsWith(`.${message.name}.${lastPart(typeName)}`);
  const mayBeMap = label === "LABEL_REPEATED" && isNested;
  const entry = field.type === "TYPE_MESSAGE" && mayBeMap ? entries.get(lastPart(typeName)) : undefined;
  const options = [
    ...(field.defaultValue ? [`default = ${defaultText(field)}`] : []),
    ...(field.jsonName && field.jsonName !== protobuf.util.jsonName(name ?? "")
      ? [`json_name = ${JSON.stringify(field.jsonName)}`]
      : []),
    ...optionsOf(field.options, descriptors.FieldOptions),
  ];
  const end = `${name} = ${number}${options.length === 0 ? "" : ` [${options.join(", ")}]`};`;
  if (entry !== undefined) {
    const [key, value] = (entry.field ?? []).map(typeText);
    return `map<${key}, ${value}> ${end}`;
  }
  const isInOneof = Object.hasOwn(field, "oneofIndex") && field.proto3Optional !== true;
  const isExplicit = label !== "LABEL_OPTIONAL" || field.proto3Optional === true || (syntax === "proto2" && !isInOneof);
  const rule = isExplicit ? `${label.replace("LABEL_", "").toLowerCase()} ` : "";
  const declared = message.nestedType?.find((each) => each.name === lastPart(typeName));
  if (mayBeMap && declared?.options?.mapEntry === true) return `repeated ${declared.name} ${end}`;
  if (!isGroup(field, syntax)) return `${rule}${typeText(field)} ${end}`;
  return `${rule}group ${declared?.name} = ${number} {\n${messageBody(declared ?? {}, syntax)}}`;
}

/** Editions have a feature in place of groups. */
const isGroup = ({ type }: Field, syntax: string): boolean => type === "TYPE_GROUP" && syntax !== "editions";

function typeText({ type = "", typeName }: Field): string {
  return typeName || type.replace("TYPE_", "").toLowerCase();
}

function lastPart(name = ""): string {
  return name.slice(name.lastIndexOf(".") + 1);
}

/** Defaults of type bytes are already escaped in descriptors. */
function defaultText({ type, defaultValue = "" }: Field): string {
  if (type === "TYPE_BYTES") return `"${defaultValue}"`;
  return type === "TYPE_STRING" ? JSON.stringify(defaultValue) : defaultValue;
}

function reservedTexts(
  { reservedRange = [], reservedName = [] }: Message | EnumDescriptor,
  beyond: number,
  syntax: string,
): readonly string[] {
  const ranges = reservedRange.map(({ start = 0, end = 0 }) =>
    end - beyond === start ? String(start) : `${start} to ${end - beyond}`,
  );
  return [ranges, reservedName.map((name) => (syntax === "editions" ? name : JSON.stringify(name)))]
    .filter((list) => list.length > 0)
    .map((list) => `reserved ${list.join(", ")};`);
}

function enumText(type: EnumDescriptor, syntax: string): string {
  const values = (type.value ?? []).map(({ name, number = 0, options }) => {
    const list = optionsOf(options, descriptors.EnumValueOptions);
    return `${name} = ${number}${list.length === 0 ? "" : ` [${list.join(", ")}]`};`;
  });
  const options = optionsOf(type.options, descriptors.EnumOptions).map((option) => `option ${option};`);
  return `enum ${type.name} {\n${[...reservedTexts(type, 0, syntax), ...options, ...values].join("\n")}\n}`;
}

function extensionTexts(extensions: readonly Field[] | undefined, syntax: string): readonly string[] {
  return (extensions ?? [])
    .filter((field) => !isGroup(field, syntax) || field.typeName === "")
    .map((field) => extensionText(field, syntax, {}));
}

function extensionText(field: Field, syntax: string, scope: Message): string {
  return `extend ${field.extendee} {\n${fieldText(field, syntax, scope, new Map())}\n}`;
}

function serviceText({ name, method = [] }: ServiceDescriptor): string {
  const methods = method.map((each) => {
    const input = `${each.clientStreaming ? "stream " : ""}${each.inputType}`;
    const options = optionsOf(each.options, descriptors.MethodOptions).map((option) => `option ${option};`);
    const output = `${each.serverStreaming ? "stream " : ""}${each.outputType}`;
    return `rpc ${each.name} (${input}) returns (${output}) {\n${options.join("\n")}\n}`;
  });
  return `service ${name} {\n${methods.join("\n")}\n}`;
}

function optionsOf(options: Options | undefined, type: protobuf.Type): readonly string[] {
  return Object.entries(options ?? {}).flatMap(([name, value]) => {
    const field = type.fields[name];
    if (name === "features") return optionsOf(value as Options, FeatureSet).map((option) => `features.${option}`);
    if (field === undefined || typeof value === "object") return [];
    const isText = typeof value === "string" && !(field.resolve().resolvedType instanceof protobuf.Enum);
    const snake = name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
    return [`${snake} = ${isText ? JSON.stringify(value) : String(value)}`];
  });
}
