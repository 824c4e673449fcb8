/** Generates the file of a message: its interfaces, its codec, and the functions that read and write each struct. */
import { DecoderSourceGenerator } from "./decode-source.ts";
import { EncoderSourceGenerator } from "./encode-source.ts";
import {
  type FieldSchema,
  lowercaseFirstLetter,
  type MessageSchema,
  needsInlinedLoops,
  type StructSchema,
  versionRangeByStruct,
} from "./schema.ts";
import { generateFieldType } from "./values.ts";
import { generateVersionCondition, type VersionRange } from "./versions.ts";

const lineWidth = 120;

export function generateMessageFile(message: MessageSchema): string {
  const body = [
    ...[...message.structs].reverse().flatMap((struct) => [...interfaceSource(message, struct), ""]),
    ...codecSource(message),
    ...(isGone(message) ? [] : functionsSource(message)),
  ].flatMap(wrap);
  const text = body.join("\n");
  const header = `// Generated from facts/${message.source} by packages/protocol/generator; do not edit.`;
  return `${[header, ...imports(text), "", ...constants(text)].join("\n")}${text}\n`;
}

/** All versions of the message were removed, but its API key is still reserved. */
const isGone = (message: MessageSchema): boolean => message.versions.highest < message.versions.lowest;

function interfaceSource(message: MessageSchema, struct: StructSchema): string[] {
  if (struct.fields.length === 0) return [`export type ${struct.typeName} = Record<string, never>;`];
  const property = (field: FieldSchema): string[] => [
    ...(field.about === undefined ? [] : [`  /** ${field.about} */`]),
    ...versionsComment(field.versions, message.versions),
    `  ${field.name}: ${generateFieldType(field)};`,
  ];
  return [`export interface ${struct.typeName} {`, ...struct.fields.flatMap(property), "}"];
}

function versionsComment(field: VersionRange, message: VersionRange): string[] {
  const condition = generateVersionCondition(message, (version) => version >= field.lowest && version <= field.highest);
  if (condition === "true") return [];
  if (field.highest >= message.highest) return [`  /** From version ${field.lowest} on. */`];
  if (field.lowest <= message.lowest) return [`  /** Up to version ${field.highest}. */`];
  return [`  /** Versions ${field.lowest} to ${field.highest}. */`];
}

function codecSource(message: MessageSchema): string[] {
  const { name, versions, flexibleFrom } = message;
  const head = [
    `export const ${lowercaseFirstLetter(name)}: MessageCodec<${name}> = messageCodec({`,
    `  name: "${name}",`,
    `  apiKey: ${message.apiKey},`,
    `  type: "${message.type}",`,
    `  lowestVersion: ${versions.lowest},`,
    `  highestVersion: ${versions.highest},`,
    `  flexibleFrom: ${flexibleFrom === Number.POSITIVE_INFINITY ? "Number.POSITIVE_INFINITY" : flexibleFrom},`,
  ];
  const functions = isGone(message) ? [] : [`  read: read${name},`, `  write: write${name},`];
  return [...head, ...functions, "});"];
}

/** Includes only the functions that are reachable from the message's own pair. */
function functionsSource(message: MessageSchema): string[] {
  const available = new Map<string, string[]>();
  for (const [struct, versions] of versionRangeByStruct(message)) {
    const decode = new DecoderSourceGenerator(message, struct, versions);
    const encode = new EncoderSourceGenerator(message, struct, versions);
    for (const source of [
      decode.struct(),
      ...(needsInlinedLoops(message) ? [decode.elements(), encode.elements()] : []),
      decode.defaults(),
      encode.struct(),
      encode.isDefault(),
    ]) {
      const name = functionName(source);
      if (available.has(name)) throw new Error(`${message.name}: duplicate function ${name}`);
      available.set(name, withoutUnused(source));
    }
  }
  const required = new Set<string>();
  const requireFunction = (name: string): void => {
    const source = available.get(name);
    if (source === undefined || required.has(name)) return;
    required.add(name);
    for (const [, called] of source
      .slice(1)
      .join("\n")
      .matchAll(/\b(\w+)\b/g))
      if (called !== undefined) requireFunction(called);
  };
  requireFunction(`read${message.name}`);
  requireFunction(`write${message.name}`);
  return [...required].flatMap((name) => ["", ...(available.get(name) ?? [])]);
}

/** Unused parameters (the version, if all versions are equal) are prefixed with an underscore. */
function withoutUnused([head = "", ...body]: readonly string[]): string[] {
  const text = body.join("\n");
  const unused = ["version", "message"].filter((name) => !new RegExp(`(?<![.\\w"])${name}(?![\\w":])`).test(text));
  return [unused.reduce((line, name) => line.replace(new RegExp(`\\b${name}:`), `_${name}:`), head), ...body];
}

function functionName(source: readonly string[]): string {
  const name = /^function (\w+)/.exec(source[0] ?? "")?.[1];
  if (name === undefined) throw new Error(`generated code must start with a function declaration: ${source[0]}`);
  return name;
}

const imported: readonly [from: string, names: readonly string[]][] = [
  ["../codec.ts", ["messageCodec"]],
  [
    "../protocol-error.ts",
    ["addElementToErrorPath", "fieldNotInVersionError", "fieldNotNullableError", "tagNotInVersionError"],
  ],
  ["../structs.ts", ["readElements", "readField", "writeElements", "writeField"]],
  ["../uuid.ts", ["zeroUuid"]],
];
const importedTypes: readonly [from: string, names: readonly string[]][] = [
  ["../codec.ts", ["MessageCodec"]],
  ["../encodable.ts", ["Encodable"]],
  ["../int64.ts", ["Int64"]],
  ["../reader.ts", ["Reader"]],
  ["../writer.ts", ["Writer"]],
];

function imports(text: string): string[] {
  const used = (names: readonly string[]): string[] => names.filter((name) => new RegExp(`\\b${name}\\b`).test(text));
  const line = (keyword: string, [from, names]: readonly [string, readonly string[]]): string[] =>
    used(names).length === 0 ? [] : [`${keyword} { ${used(names).join(", ")} } from "${from}";`];
  return [
    ...importedTypes.flatMap((entry) => line("import type", entry)),
    ...imported.flatMap((entry) => line("import", entry)),
  ];
}

function constants(text: string): string[] {
  return text.includes("emptyBuffer") ? ["const emptyBuffer = Buffer.alloc(0);", "", ""] : [""];
}

/** Breaks a long line: a chain of conditional expressions at its conditions, a parameter list at its parameters. */
function wrap(line: string): string[] {
  if (line.length <= lineWidth) return [line];
  const margin = /^ */.exec(line)?.[0] ?? "";
  const signature = /^(function \w+\()(.*)(\): .*)$/.exec(line);
  if (signature !== null) {
    const [, head = "", parameters = "", tail = ""] = signature;
    return [head, ...parameters.split(", ").map((parameter) => `  ${parameter},`), tail];
  }
  const [, start = "", chain = ""] = /^( *(?:const|let) [^=]* =) (.* \? .*);$/.exec(line) ?? [];
  if (chain === "") return [line];
  const [first = "", ...rest] = chain.split(/ : (?=version >= )/);
  const branches = [first, ...rest];
  const final = branches.pop() ?? "";
  const last = final.lastIndexOf(" : ");
  const [head = "", ...others] = [...branches, final.slice(0, last), final.slice(last + 3)];
  return [start, `${margin}  ${head}`, ...others.map((branch) => `${margin}  : ${branch}`)].map((each, index, all) =>
    index === all.length - 1 ? `${each};` : each,
  );
}
