/** What the responses of an S3 server and the errors of its connections mean. */
import { type HttpResponse, ObjectStoreError, type ObjectStoreErrorKind } from "@samsa/env";

/** The store's own error message, which names the wrong setting. */
export class S3ResponseError extends ObjectStoreError {
  readonly status: number;
  readonly code: string;
  /** The request was signed for another region than the bucket's. */
  readonly isWrongRegion: boolean;
  readonly bucketRegion: string | undefined;

  constructor(target: string, { status, headers, body }: HttpResponse) {
    const text = body.toString("utf8", 0, 10_000);
    const [code = "", message = "", region] = ["Code", "Message", "Region"].map(
      (name) => xmlElementTexts(text, name)[0],
    );
    const response = [`HTTP ${status}`, code, message].filter((part) => part !== "").join(" ");
    super(problemOf(status, code), `${target}: ${response}`);
    this.status = status;
    this.code = code;
    this.isWrongRegion = regionCodes.test(code);
    // It becomes a part of a host name.
    this.bucketRegion = /^[a-z0-9-]+$/.exec(headers["x-amz-bucket-region"] ?? region ?? "")?.[0];
  }
}

export const notImplemented = 501;
export const tooManyRequests = 429;
const regionCodes = /^(?:AuthorizationHeaderMalformed|PermanentRedirect|IllegalLocationConstraint|InvalidRegion)/;
/** The second is the status while another conditional request changes the same object. */
const passingCodes: ReadonlySet<string> = new Set(["RequestTimeout", "ConditionalRequestConflict"]);

function problemOf(status: number, code: string): ObjectStoreErrorKind {
  if (status === 404 && code !== "NoSuchBucket") return "missing";
  if (status === notImplemented) return "refused";
  const isPassing = status >= 500 || status === 408 || status === tooManyRequests || passingCodes.has(code);
  return isPassing ? "unavailable" : "refused";
}

export function isUntrustedCertificate(error: Error): boolean {
  return "code" in error && /SELF_SIGNED_CERT|^UNABLE_TO_(?:VERIFY_LEAF|GET_ISSUER)/.test(String(error.code));
}

const entities: Readonly<Record<string, string>> = { amp: "&", lt: "<", gt: ">", quot: '"', apos: "'" };

/** Returns the texts of the elements with this name. S3's responses have neither attributes there nor comments. */
export function xmlElementTexts(xml: string, name: string): string[] {
  const matches = xml.matchAll(new RegExp(`<${name}(?:\\s[^>]*)?>([^<]*)</${name}>`, "g"));
  return Array.from(matches, ([, text = ""]) =>
    text.replace(/&(?:#(\d+)|#x([0-9a-fA-F]+)|(\w+));/g, (whole, decimal, hex, entity) => {
      if (decimal !== undefined) return String.fromCodePoint(Number(decimal));
      if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex, 16));
      return entities[entity] ?? whole;
    }),
  );
}
