/**
 * Finds requests that web pages of other origins send from a user's browser. They could change something here (CSRF), or
 * read it by pointing a domain of theirs to this machine (DNS rebinding).
 */
import type { IncomingHttpHeaders } from "node:http";
import { isIP } from "node:net";

interface Asked {
  readonly method: string;
  readonly headers: Pick<IncomingHttpHeaders, "origin" | "host">;
}

/**
 * Returns why the request must be refused; undefined if it may pass. `ownNames`: the host names that the server answers
 * to, besides addresses; undefined for all.
 */
export function reasonToRefuse(
  { method, headers: { origin, host = "" } }: Asked,
  ownNames: readonly string[] | undefined,
): string | undefined {
  if (origin !== undefined && method !== "GET" && method !== "HEAD")
    return `This request comes from a web page (${origin}). Web pages of other sites may not change anything here.`;
  const name = host.toLowerCase().replace(/:\d+$/, "");
  if (ownNames === undefined || name === "" || isIP(name.replace(/^\[|\]$/g, "")) !== 0) return undefined;
  if (["localhost", ...ownNames.map((own) => own.toLowerCase())].includes(name)) return undefined;
  return `This server does not answer to the name ${name}. --endpoint sets its name.`;
}
