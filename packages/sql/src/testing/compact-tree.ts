/** A syntax tree in a few lines, for transcripts: without positions, and without empty or false properties. */

/** Prints the type and the plain properties on one line, and below it a line for each property with child nodes. */
export function printSyntaxTreeOutline(statement: object): string[] {
  const properties = Object.entries(statement).filter(([key, value]) => key !== "type" && isPrinted(key, value));
  const plain = properties.filter(([, value]) => !isObject(value) || "name" in value);
  const others = properties.filter(([, value]) => isObject(value) && !("name" in value));
  const type = "type" in statement ? String(statement.type) : "";
  const first = [type, ...plain.map(([key, value]) => propertyText(key, value))].join(" ");
  return [first, ...others.map(([key, value]) => `  ${key}: ${short(value)}`)];
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function isPrinted(key: string, value: unknown): boolean {
  return (
    !["at", "written", "queryText"].includes(key) && value !== false && !(Array.isArray(value) && value.length === 0)
  );
}

function propertyText(key: string, value: unknown): string {
  return value === true ? key : `${key}=${short(value)}`;
}

/** The first part has no label; literals, columns and operators look as they do in SQL. */
function short(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(short).join(", ")}]`;
  if (!isObject(value)) return String(value);
  const { type, ...rest } = { type: undefined, ...value };
  const parts = Object.entries(rest).filter(([key, part]) => isPrinted(key, part));
  const values = parts.map(([, part]) => short(part));
  if (type === "text") return JSON.stringify(values[0] ?? "");
  if (type === "boolean") return String(values.length > 0);
  if (type === "column") return values.join(".");
  if (type === "infix") return `(${values.join(" ")})`;
  const isPlain = values.length <= 1 && (type === undefined || type === "number" || type === "value");
  if (isPlain) return values.join();
  if ("unit" in value) return values.join(" ");
  const labelled = parts.map(([key, part], index) =>
    index === 0 && part !== true ? short(part) : propertyText(key, part),
  );
  return type !== undefined && parts.length === 0 ? String(type) : `(${[type ?? [], ...labelled].flat().join(" ")})`;
}
