/** Compatibility ignores units and scales, but with another one the same number is another value. */
import type { AnnotatedType } from "./annotated-type.ts";

/** Undefined if the stored value needs no unit, as a text or a message with its own scale. */
export function storedUnitOf(type: AnnotatedType): string | undefined {
  if (type.declaredScale !== undefined) return `decimals with the scale ${type.declaredScale}`;
  if (type.kind === "decimal") return type.encoding === "bytes" ? `decimals with the scale ${type.scale}` : undefined;
  if ("encoding" in type && (type.encoding === "text" || type.encoding === "message")) return undefined;
  if ("digits" in type) return ["seconds", "millis", "micros", "nanos"][type.digits / 3];
  return type.kind === "date" ? "days" : undefined;
}
