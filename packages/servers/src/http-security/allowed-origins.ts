/**
 * The web pages that may connect to a cluster. Browsers let every page open WebSockets to every address, and name the
 * page's origin in the request.
 */
import { StartError } from "@samsa/commands/calling";

/** `scheme://host:port`, also of apps: `capacitor://localhost`. */
const originForm = /^[a-z][a-z0-9+.-]*:\/\/[^/\s?#@]+$/;
const onThisMachine = /^https?:\/\/(?:localhost|[^/:]+\.localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d+)?$/;
export const anyOrigin = "*";

/**
 * Reads origins such as `https://shop.example`, `https://*.shop.example` and `*`. Throws `StartError` for a text that is
 * none.
 */
export function parseAllowedOrigins(texts: readonly string[]): readonly string[] {
  return texts.map((text) => {
    const written = text.trim().toLowerCase().replace(/\/$/, "");
    if (written !== anyOrigin && !originForm.test(written))
      throw new StartError(`${text} is not the origin of a web page, such as https://shop.example.`);
    // Browsers leave out the default port.
    return /^https?:/.test(written) ? (URL.parse(written)?.origin ?? written) : written;
  });
}

/** `allowed`: from `parseAllowedOrigins`; if it is empty, the pages of this machine are allowed. */
export function isOriginAllowed(allowed: readonly string[], origin: string | undefined): boolean {
  // Programs other than browsers send none. They could send any, so it would prove nothing.
  if (origin === undefined) return true;
  const written = origin.toLowerCase();
  return allowed.length === 0 ? onThisMachine.test(written) : allowed.some((each) => isSame(written, each));
}

function isSame(origin: string, allowed: string): boolean {
  if (allowed === anyOrigin) return true;
  const [scheme, domain] = allowed.split("://*.");
  return domain === undefined
    ? origin === allowed
    : origin.startsWith(`${scheme}://`) && origin.endsWith(`.${domain}`) && originForm.test(origin);
}
