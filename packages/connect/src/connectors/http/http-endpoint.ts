/** What connectors need to call another system's HTTP API. */

export interface HttpEndpoint {
  readonly url: URL;
  /** For the header of this name; undefined if the URL has no login. */
  readonly authorization: string | undefined;
}

/** The timeout for the complete response. */
export const httpRequestTimeoutMs = 60_000;

/** Takes the login out of the URL, so that no message shows it. Throws if the text is not a URL. */
export function parseHttpEndpoint(text: string): HttpEndpoint {
  const url = new URL(text.trim());
  const user = decodeURIComponent(url.username);
  const password = decodeURIComponent(url.password);
  const encoded = Buffer.from(`${user}:${password}`).toString("base64");
  url.username = "";
  url.password = "";
  return { url, authorization: user === "" && password === "" ? undefined : `Basic ${encoded}` };
}

/** For the `check` of a setting. The message does not contain the URL, which may have a password. */
export function validateHttpUrl(text: string): string | undefined {
  try {
    if (["http:", "https:"].includes(parseHttpEndpoint(text).url.protocol)) return undefined;
  } catch {
    // The message below states what is expected.
  }
  return "The value is not a URL that begins with http:// or https://. Special characters in its password need percent-encoding.";
}
