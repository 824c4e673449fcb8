/** Float keys as the first release wrote them. */
import { shortestFloat32 } from "@samsa/values";
import type { Schema } from "../connector/index.ts";

/** The first release read a binary float32 with the digits of a double. Returns undefined unless these differ. */
export function widenedFloat32(value: unknown, schema: Schema | undefined): number | undefined {
  if (schema?.type !== "float" || typeof value !== "number") return undefined;
  const widened = Math.fround(value);
  return shortestFloat32(widened) === value && widened !== value ? widened : undefined;
}
