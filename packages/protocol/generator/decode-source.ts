/**
 * Generates the decoder of a message: a function per struct that reads its fields in order, with branches only on the
 * version, and creates the object with a single literal at the end.
 */
import { arrayElementBytesMin } from "./minimum-size.ts";
import {
  defaultsToNull,
  type FieldSchema,
  type FieldType,
  isFieldInVersion,
  isFlexibleVersion,
  isNullableInAnyVersion,
  isNullableInVersion,
  isTaggedInVersion,
  type MessageSchema,
  needsInlinedLoops,
  type StructSchema,
} from "./schema.ts";
import { generateDefaultValue, generateFieldType, localVariableName } from "./values.ts";
import {
  generateVersionCondition,
  generateVersionedExpression,
  generateVersionedStatements,
  type VersionRange,
} from "./versions.ts";

const quoted = (text: string): string => JSON.stringify(text);
const indent = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

export class DecoderSourceGenerator {
  readonly #message: MessageSchema;
  readonly #struct: StructSchema;
  /** The versions that contain this struct; there are no branches for others. */
  readonly #versions: VersionRange;

  constructor(message: MessageSchema, struct: StructSchema, versions: VersionRange) {
    this.#message = message;
    this.#struct = struct;
    this.#versions = versions;
  }

  /** Returns the function that reads a struct. */
  struct(): string[] {
    const struct = this.#struct;
    const { name, typeName } = struct;
    return [
      `function read${name}(reader: Reader, version: number): ${typeName} {`,
      ...indent(struct.fields.flatMap((field) => this.#field(field))),
      ...indent(this.#taggedFields(struct)),
      ...indent(this.#literal(struct)),
      "}",
    ];
  }

  #literal(struct: StructSchema): string[] {
    if (struct.fields.length === 0) return ["return {};"];
    const property = (field: FieldSchema): string =>
      localVariableName(field) === field.name ? `${field.name},` : `${field.name}: ${localVariableName(field)},`;
    return ["return {", ...indent(struct.fields.map(property)), "};"];
  }

  #readWhen(field: FieldSchema): (version: number) => boolean {
    return (version) => isFieldInVersion(field, version) && !isTaggedInVersion(field, version);
  }

  #everTagged(field: FieldSchema): boolean {
    return generateVersionCondition(this.#versions, (version) => isTaggedInVersion(field, version)) !== "false";
  }

  /** Declares the field's local variable with the decoded value, or its default. */
  #field(field: FieldSchema): string[] {
    const isRead = this.#readWhen(field);
    if (field.type.kind === "array") return this.#array(field, field.type.element);
    const value = generateVersionedExpression(this.#versions, (version) =>
      isRead(version) ? this.#single(field, version) : generateDefaultValue(field),
    );
    return [this.#declare(field, value)];
  }

  #declare(field: FieldSchema, value: string): string {
    return `${this.#everTagged(field) ? `let ${localVariableName(field)}: ${generateFieldType(field)}` : `const ${localVariableName(field)}`} = ${value};`;
  }

  #array(field: FieldSchema, element: FieldType): string[] {
    const isRead = this.#readWhen(field);
    if (generateVersionCondition(this.#versions, isRead) === "false")
      return [this.#declare(field, generateDefaultValue(field))];
    const count = `${field.name}Length`;
    const absent = defaultsToNull(field) ? "-1" : "0";
    const length = generateVersionedExpression(this.#versions, (version) =>
      isRead(version) ? this.#arrayLength(field, version) : absent,
    );
    const elements = generateVersionedExpression(this.#versionsWhere(isRead), (version) =>
      this.#elements(field, element, version, count),
    );
    const isChain = elements.includes(" ? ");
    const value = isNullableInAnyVersion(field)
      ? `${count} < 0 ? null : ${isChain ? `(${elements})` : elements}`
      : elements;
    return [`const ${count} = ${length};`, this.#declare(field, value)];
  }

  #versionsWhere(holds: (version: number) => boolean): VersionRange {
    const versions: number[] = [];
    for (let version = this.#versions.lowest; version <= this.#versions.highest; version++) {
      if (holds(version)) versions.push(version);
    }
    return { lowest: Math.min(...versions), highest: Math.max(...versions) };
  }

  #arrayLength(field: FieldSchema, version: number): string {
    const form = `${isFlexibleVersion(field, version) ? "compact" : ""}${isNullableInVersion(field, version) ? "Nullable" : ""}ArrayLength`;
    const bytes = arrayElementBytesMin(this.#message, field, version);
    return `reader.${form.charAt(0).toLowerCase()}${form.slice(1)}(${bytes}, ${quoted(field.name)})`;
  }

  #elements(field: FieldSchema, element: FieldType, version: number, count: string): string {
    if (element.kind === "struct") {
      const { name } = element.struct;
      return needsInlinedLoops(this.#message)
        ? `read${name}Elements(reader, version, ${count}, ${quoted(field.name)})`
        : `readElements(reader, version, ${count}, read${name}, ${quoted(field.name)})`;
    }
    if (element.kind === "string") {
      const form = isFlexibleVersion(field, version) ? "compactStringElements" : "stringElements";
      return `reader.${form}(${count}, ${quoted(field.name)})`;
    }
    return `reader.${element.kind}Elements(${count})`;
  }

  /** Returns an expression that reads a field in `version`; not for arrays. */
  #single(field: FieldSchema, version: number): string {
    const name = quoted(field.name);
    const { type } = field;
    if (type.kind === "struct") return this.#structField(field, type.struct, version);
    if (type.kind !== "string" && type.kind !== "bytes" && type.kind !== "records") {
      return `reader.${type.kind}(${name})`;
    }
    const kind = type.kind === "string" ? "String" : "Bytes";
    const compact = isFlexibleVersion(field, version) ? "compact" : "";
    const method = `${compact}${isNullableInVersion(field, version) ? "Nullable" : ""}${kind}`;
    return `reader.${method.charAt(0).toLowerCase()}${method.slice(1)}(${name})`;
  }

  #structField(field: FieldSchema, struct: StructSchema, version: number): string {
    const name = quoted(field.name);
    const read = `readField(reader, version, read${struct.name}, ${name})`;
    if (!isNullableInVersion(field, version)) return read;
    const isNull = isTaggedInVersion(field, version) ? `reader.uvarint(${name}) === 0` : `reader.int8(${name}) < 0`;
    return `(${isNull} ? null : ${read})`;
  }

  #taggedFields(struct: StructSchema): string[] {
    const { flexibleFrom } = this.#message;
    if (flexibleFrom > this.#versions.highest) return [];
    const isAlways = flexibleFrom <= this.#versions.lowest;
    const tagged = struct.fields.filter((field) => this.#everTagged(field));
    if (tagged.length === 0) {
      return [`${isAlways ? "" : `if (version >= ${flexibleFrom}) `}reader.skipTaggedFields();`];
    }
    const count = `reader.uvarint("tagged fields")`;
    return [
      `for (let left = ${isAlways ? count : `version >= ${flexibleFrom} ? ${count} : 0`}; left > 0; left--) {`,
      '  const tag = reader.uvarint("tag");',
      "  const end = reader.taggedFieldEnd();",
      "  switch (tag) {",
      ...indent(indent(tagged.toSorted((a, b) => a.tag - b.tag).flatMap((field) => this.#taggedField(field)))),
      "    default:",
      "      reader.position = end;",
      "  }",
      "}",
    ];
  }

  #taggedField(field: FieldSchema): string[] {
    const { flexibleFrom, versions } = this.#message;
    const flexible = { lowest: Math.max(flexibleFrom, versions.lowest), highest: versions.highest };
    const valid = generateVersionCondition(flexible, (version) => isTaggedInVersion(field, version));
    const validVersions = this.#versionsWhere((version) => isTaggedInVersion(field, version));
    const assignments = generateVersionedStatements(validVersions, (version) => this.#taggedAssignment(field, version));
    return [
      `case ${field.tag}: {`,
      ...(valid === "true" ? [] : [`  if (!(${valid})) throw tagNotInVersionError(tag, version);`]),
      ...indent(assignments),
      `  reader.checkTaggedFieldEnd(end, ${quoted(field.name)});`,
      "  break;",
      "}",
    ];
  }

  #taggedAssignment(field: FieldSchema, version: number): string[] {
    if (field.type.kind !== "array") return [`${localVariableName(field)} = ${this.#single(field, version)};`];
    const elements = this.#elements(field, field.type.element, version, "length");
    return [
      `const length = ${this.#arrayLength(field, version)};`,
      `${localVariableName(field)} = ${isNullableInVersion(field, version) ? `length < 0 ? null : ${elements}` : elements};`,
    ];
  }

  /**
   * Returns a function with a loop for arrays of this struct. The field and the index are added to the path of an
   * error.
   */
  elements(): string[] {
    const { name, typeName } = this.#struct;
    return [
      `function read${name}Elements(reader: Reader, version: number, length: number, field: string): ${typeName}[] {`,
      `  const elements: ${typeName}[] = [];`,
      "  try {",
      `    while (elements.length < length) elements.push(read${name}(reader, version));`,
      "  } catch (error) {",
      "    throw addElementToErrorPath(error, field, elements.length);",
      "  }",
      "  return elements;",
      "}",
    ];
  }

  /** Returns a function that creates a struct with all defaults. */
  defaults(): string[] {
    const { name, typeName } = this.#struct;
    const properties = this.#struct.fields.map((field) => `${field.name}: ${generateDefaultValue(field)},`);
    return [`function default${name}(): ${typeName} {`, "  return {", ...indent(indent(properties)), "  };", "}"];
  }
}
