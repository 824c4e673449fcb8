/** Content negotiation. */
import type { FastifyRequest } from "fastify";
import { RequestRefused } from "./request-refused.ts";

export const ksqlMediaType = "application/vnd.ksql.v1+json";
export const jsonMediaType = "application/json";
/** One JSON value per line. */
export const delimitedMediaType = "application/vnd.ksqlapi.delimited.v1";

/** Returns the type in `offered` that the request prefers; the first one if it has no preference. Throws a 406. */
export function negotiateMediaType({ headers }: FastifyRequest, offered: readonly string[]): string {
  const ranges = (headers.accept ?? "*/*").split(",").map(parseMediaRange);
  let best = { type: "", weight: 0, precision: 0 };
  for (const type of offered) {
    const fitting = ranges.filter(({ range }) => isInRange(type, range)).sort((a, b) => b.precision - a.precision);
    const { weight = 0, precision = 0 } = fitting[0] ?? {};
    if (weight > best.weight || (weight === best.weight && precision > best.precision))
      best = { type, weight, precision };
  }
  if (best.weight === 0)
    throw new RequestRefused(406, `Accept: ${headers.accept} is not supported; expected ${offered.join(" or ")}.`);
  return best.type;
}

interface MediaRange {
  readonly range: string;
  readonly weight: number;
  /** 2 for an exact type, 1 for `application/*`, 0 for any type. */
  readonly precision: number;
}

function parseMediaRange(text: string): MediaRange {
  const [range = "", ...parameters] = text.split(";").map((part) => part.trim().toLowerCase());
  const weight = Number(parameters.find((parameter) => parameter.startsWith("q="))?.slice(2) ?? 1);
  const precision = range === "*/*" ? 0 : range.endsWith("/*") ? 1 : 2;
  return { range, weight: Number.isNaN(weight) ? 0 : weight, precision };
}

function isInRange(type: string, range: string): boolean {
  return range === "*/*" || range === type || (range.endsWith("/*") && type.startsWith(range.slice(0, -1)));
}
