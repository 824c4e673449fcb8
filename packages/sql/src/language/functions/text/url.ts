/** The functions for URLs: extracting parts, and encoding parameters. */

import { reportValueLoss } from "../../../common/values/value-losses.ts";
import { reportLoneSurrogates } from "../../../storage/formats/utf8-text.ts";
import { type SqlFunction, scalar } from "../sql-function.ts";

interface UrlParts {
  readonly protocol: string | null;
  readonly host: string | null;
  readonly port: number | null;
  readonly path: string | null;
  readonly query: string | null;
  readonly fragment: string | null;
}

export const urlFunctions: readonly SqlFunction[] = [
  scalar("URL_DECODE_PARAM", ["VARCHAR"], "VARCHAR", decodeParameter, {
    description: "Decodes a text that URL_ENCODE_PARAM has encoded.",
  }),
  scalar("URL_ENCODE_PARAM", ["VARCHAR"], "VARCHAR", encodeParameter, {
    description: "Encodes a text as a parameter in the query of a URL.",
  }),
  part("FRAGMENT", "VARCHAR", ({ fragment }) => decoded(fragment), "The fragment of the URL, decoded."),
  part("HOST", "VARCHAR", ({ host }) => host, "The host of the URL."),
  scalar("URL_EXTRACT_PARAMETER", ["VARCHAR", "VARCHAR"], "VARCHAR", parameterOf, {
    description: "The value of the parameter with this name, decoded. NULL if the URL does not have it.",
  }),
  part("PATH", "VARCHAR", ({ path }) => decoded(path), "The path of the URL, decoded. Empty if there is none."),
  part("PORT", "INT", ({ port }) => port, "The port, if the URL contains one."),
  part("PROTOCOL", "VARCHAR", ({ protocol }) => protocol, "The scheme of the URL, for example https."),
  part("QUERY", "VARCHAR", ({ query }) => decoded(query), "The query of the URL, decoded."),
];

function part(
  name: string,
  type: string,
  evaluate: (parts: UrlParts) => string | number | null,
  description: string,
): SqlFunction {
  const ofUrl = (url: string) => {
    const parts = partsOf(url);
    return parts === undefined ? null : evaluate(parts);
  };
  return scalar(`URL_EXTRACT_${name}`, ["VARCHAR"], type, ofUrl, { description });
}

const characters = /^(?:[\w\-.!~*'();/?:@&=+$,#[\]]|%[\da-f]{2}|[^\0-\u{a0}])*$/iu;
const structure =
  /^(?:(?<protocol>[a-z][a-z\d+\-.]*):)?(?:\/\/(?<authority>[^/?#]+|(?=\/)))?(?<path>[^?#[\]]*)(?:\?(?<query>[^#]*))?(?:#(?<fragment>[^#]*))?$/iu;
/** The last label of a host name starts with a letter, which distinguishes it from an IP address. */
const authorityStructure =
  /^(?:[^@]*@)?(?<host>\[[\da-f:.]+\]|\d{1,3}(?:\.\d{1,3}){3}|(?:[a-z\d](?:[a-z\d-]*[a-z\d])?\.)*[a-z](?:[a-z\d-]*[a-z\d])?\.?)(?::(?<port>\d{0,9}))?$/i;

/** Returns undefined if the text is not a URL. Accepts what Java's URI accepts. */
function partsOf(url: string): UrlParts | undefined {
  const parts = characters.test(url) ? structure.exec(url)?.groups : undefined;
  if (parts === undefined) return undefined;
  const { protocol = null, authority = "", path = "", query = null, fragment = null } = parts;
  const { host = null, port = "" } = authorityStructure.exec(authority)?.groups ?? {};
  if ((host === null && /[[\]]/.test(authority)) || (authority === "" && path === "//")) return undefined;
  if (authority === "" && !path.startsWith("/")) {
    // Opaque URIs such as mailto:me@test.com have no host and path.
    if (protocol !== null) return { protocol, host, port: null, path: null, query: null, fragment };
    if (/^[^/]*:/.test(path)) return undefined;
  }
  return { protocol, host, port: port === "" ? null : Number(port), path, query, fragment };
}

/** Unlike in form data, a plus sign is not decoded to a space. */
function decoded(text: string | null): string | null {
  return text === null ? null : decodeParameter(text.replaceAll("+", "%2B"));
}

function parameterOf(url: string, name: string): string | null {
  for (const parameter of partsOf(url)?.query?.split("&") ?? []) {
    const end = parameter.indexOf("=");
    if (end !== -1 && decodeParameter(parameter.slice(0, end)) === name)
      return decodeParameter(parameter.slice(end + 1));
  }
  return null;
}

function encodeParameter(text: string): string {
  reportLoneSurrogates(text, "The text", reportValueLoss);
  return new URLSearchParams({ _: text }).toString().slice("_=".length);
}

function decodeParameter(text: string): string {
  if (/%(?![\da-f]{2})/i.test(text)) throw new Error(`'${text}' contains a % without two hexadecimal digits.`);
  const result = new URLSearchParams(`_=${text.replaceAll("&", "%26")}`).get("_") ?? "";
  if (result.includes("\ufffd") && !/\ufffd|%EF%BF%BD/i.test(text))
    reportValueLoss(`Bytes of '${text}' that are not valid UTF-8 have become U+FFFD.`);
  return result;
}
