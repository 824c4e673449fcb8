/**
 * Generates the encoder of a message: a function per struct that writes its fields (or their defaults) in order, then
 * the tagged fields that differ from their defaults, by tag.
 */
import { fixedSizeOfType } from "./minimum-size.ts";
import {
  type FieldSchema,
  isFieldInVersion,
  isFlexibleVersion,
  isNullableInAnyVersion,
  isNullableInVersion,
  isTaggedInVersion,
  type MessageSchema,
  needsInlinedLoops,
  type StructSchema,
} from "./schema.ts";
import { generateFieldRead, generateNonDefaultCheck, localVariableName } from "./values.ts";
import { generateVersionCondition, generateVersionedStatements, type VersionRange } from "./versions.ts";

const quoted = (text: string): string => JSON.stringify(text);
const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);
const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

export class EncoderSourceGenerator {
  readonly #message: MessageSchema;
  readonly #struct: StructSchema;
  /** The versions that contain this struct; there are no branches for others. */
  readonly #versions: VersionRange;

  constructor(message: MessageSchema, struct: StructSchema, versions: VersionRange) {
    this.#message = message;
    this.#struct = struct;
    this.#versions = versions;
  }

  /** Returns the function that writes a struct. */
  struct(): string[] {
    const struct = this.#struct;
    const { name, typeName } = struct;
    return [
      `function write${name}(writer: Writer, version: number, message: Encodable<${typeName}>): void {`,
      ...indent(struct.fields.flatMap((field) => this.#field(field))),
      ...indent(this.#taggedFields(struct)),
      "}",
    ];
  }

  #field(field: FieldSchema): string[] {
    const statements = generateVersionedStatements(this.#versions, (version) => {
      if (isTaggedInVersion(field, version)) return [];
      return isFieldInVersion(field, version) ? this.#write(field, version) : this.#refuse(field);
    });
    if (statements.length === 0 && !this.#everTagged(field)) return [];
    return [generateFieldRead(field), ...statements];
  }

  #everTagged(field: FieldSchema): boolean {
    return generateVersionCondition(this.#versions, (version) => isTaggedInVersion(field, version)) !== "false";
  }

  #refuse(field: FieldSchema): string[] {
    if (field.ignorable) return [];
    return [`if (${generateNonDefaultCheck(field)}) throw fieldNotInVersionError(${quoted(field.name)}, version);`];
  }

  /** Returns the statements that write a field's value in `version`, whether it is tagged or not. */
  #write(field: FieldSchema, version: number): string[] {
    const value = localVariableName(field);
    const nullable = isNullableInVersion(field, version);
    const refuseNull = `if (${value} === null) throw fieldNotNullableError(${quoted(field.name)}, version);`;
    const guard = isNullableInAnyVersion(field) && !nullable ? [refuseNull] : [];
    switch (field.type.kind) {
      case "array":
        return [...guard, ...this.#array(field, version)];
      case "struct":
        return [...guard, ...this.#structField(field, field.type.struct, version)];
      case "string":
      case "bytes":
      case "records":
        return [...guard, `writer.${this.#method(field, version)}(${value}, ${quoted(field.name)});`];
      case "bool":
      case "float64":
        return [`writer.${field.type.kind}(${value});`];
      default:
        return [`writer.${field.type.kind}(${value}, ${quoted(field.name)});`];
    }
  }

  #method(field: FieldSchema, version: number): string {
    const kind = field.type.kind === "string" ? "String" : "Bytes";
    const compact = isFlexibleVersion(field, version) ? "Compact" : "";
    return lowerFirst(`${compact}${isNullableInVersion(field, version) ? "Nullable" : ""}${kind}`);
  }

  #array(field: FieldSchema, version: number): string[] {
    const length = isFlexibleVersion(field, version) ? "compactArrayLength" : "arrayLength";
    const elements = [`writer.${length}(${localVariableName(field)}.length);`, this.#elements(field, version)];
    if (!isNullableInVersion(field, version)) return elements;
    return [`if (${localVariableName(field)} === null) writer.${length}(-1);`, "else {", ...indent(elements), "}"];
  }

  #elements(field: FieldSchema, version: number): string {
    if (field.type.kind !== "array") throw new Error(`${field.name} is not an array`);
    const { element } = field.type;
    const value = `${localVariableName(field)}, ${quoted(field.name)}`;
    if (element.kind === "struct") {
      const { name } = element.struct;
      return needsInlinedLoops(this.#message)
        ? `write${name}Elements(writer, version, ${value});`
        : `writeElements(writer, version, ${localVariableName(field)}, write${name}, ${quoted(field.name)});`;
    }
    const compact = element.kind === "string" && isFlexibleVersion(field, version);
    return `writer.${compact ? "compactStringElements" : `${element.kind}Elements`}(${value});`;
  }

  #structField(field: FieldSchema, struct: StructSchema, version: number): string[] {
    const write = `writeField(writer, version, ${localVariableName(field)}, write${struct.name}, ${quoted(field.name)});`;
    if (!isNullableInVersion(field, version)) return [write];
    const [isNull, isThere] = isTaggedInVersion(field, version)
      ? ["uvarint(0)", "uvarint(1)"]
      : ["int8(-1)", "int8(1)"];
    return [
      `if (${localVariableName(field)} === null) writer.${isNull};`,
      "else {",
      `  writer.${isThere};`,
      `  ${write}`,
      "}",
    ];
  }

  #taggedFields(struct: StructSchema): string[] {
    const { flexibleFrom } = this.#message;
    const { lowest, highest } = this.#versions;
    const tagged = struct.fields.filter((field) => this.#everTagged(field)).toSorted((a, b) => a.tag - b.tag);
    if (flexibleFrom > highest) return [];
    const isAlways = flexibleFrom <= lowest;
    if (tagged.length === 0) return [`${isAlways ? "" : `if (version >= ${flexibleFrom}) `}writer.uvarint(0);`];
    const statements = this.#knownTaggedFields(tagged);
    return isAlways ? statements : [`if (version >= ${flexibleFrom}) {`, ...indent(statements), "}"];
  }

  #knownTaggedFields(tagged: readonly FieldSchema[]): string[] {
    const has = (field: FieldSchema): string => `has${field.name.charAt(0).toUpperCase()}${field.name.slice(1)}`;
    const flexible = {
      lowest: Math.max(this.#message.flexibleFrom, this.#versions.lowest),
      highest: this.#versions.highest,
    };
    const count = tagged.map((field) => `(${has(field)} ? 1 : 0)`).join(" + ");
    return [
      ...tagged.map((field) => {
        const condition = generateVersionCondition(flexible, (version) => isTaggedInVersion(field, version));
        return `const ${has(field)} = ${condition === "true" ? "" : `${condition} && `}${generateNonDefaultCheck(field)};`;
      }),
      `writer.uvarint(${count});`,
      ...tagged.flatMap((field) => [`if (${has(field)}) {`, ...indent(this.#taggedField(field)), "}"]),
    ];
  }

  #taggedField(field: FieldSchema): string[] {
    const valid: number[] = [];
    for (let version = this.#versions.lowest; version <= this.#versions.highest; version++) {
      if (isTaggedInVersion(field, version)) valid.push(version);
    }
    const range = { lowest: Math.min(...valid), highest: Math.max(...valid) };
    const statements = generateVersionedStatements(range, (version) => this.#write(field, version));
    const size = fixedSizeOfType(field.type.kind);
    if (size !== undefined) return [`writer.uvarint(${field.tag});`, `writer.uvarint(${size});`, ...statements];
    return [`const begin = writer.beginTaggedField(${field.tag});`, ...statements, "writer.endTaggedField(begin);"];
  }

  /**
   * Returns a function with a loop for arrays of this struct. The field and the index are added to the path of an
   * error.
   */
  elements(): string[] {
    const { name, typeName } = this.#struct;
    const elementsType = `readonly Encodable<${typeName}>[]`;
    return [
      `function write${name}Elements(writer: Writer, version: number, elements: ${elementsType}, field: string): void {`,
      "  let index = 0;",
      "  try {",
      "    for (const element of elements) {",
      `      write${name}(writer, version, element);`,
      "      index++;",
      "    }",
      "  } catch (error) {",
      "    throw addElementToErrorPath(error, field, index);",
      "  }",
      "}",
    ];
  }

  /** Returns a function that checks whether a struct equals its default. */
  isDefault(): string[] {
    const { name, typeName } = this.#struct;
    return [
      `function isDefault${name}(message: Encodable<${typeName}>): boolean {`,
      ...indent(this.#struct.fields.map(generateFieldRead)),
      `  return !(${this.#struct.fields.map(generateNonDefaultCheck).join(" || ")});`,
      "}",
    ];
  }
}
