/** The login at another catalog: a token, or OAuth's client credentials, for which a server issues tokens. */
import type { Clock, HttpRequest, HttpResponse } from "@samsa/env";
import { LakeError } from "../lake-error.ts";
import { describeErrorResponse, parseJsonBody } from "./catalog-response.ts";

export interface CatalogLogin {
  /** Where the user has set it, for messages. */
  readonly name: string;
  /** Resolves to a token, or to CLIENT_ID:CLIENT_SECRET. Called for each request, because files are renewed. */
  read(): Promise<string>;
}

export interface CatalogTokenProviderOptions {
  readonly login: CatalogLogin | undefined;
  readonly url: URL;
  readonly scope: string;
  readonly clock: Clock;
  readonly send: (request: HttpRequest) => Promise<HttpResponse>;
}

interface Issued {
  readonly token: string;
  readonly secret: string;
  readonly untilMs: number;
}

export const catalogRequestLimits: Pick<HttpRequest, "timeoutMs" | "responseBytesMax"> = {
  timeoutMs: 30_000,
  responseBytesMax: 16 * 1024 * 1024,
};
/** The token's lifetime if the server does not specify one. */
const defaultLifetimeSeconds = 3600;

export class CatalogTokenProvider {
  readonly #options: CatalogTokenProviderOptions;
  #issued: Issued | undefined;

  constructor(options: CatalogTokenProviderOptions) {
    this.#options = options;
  }

  /** Returns the value of the header; undefined without a login. Rejects with `LakeError` or `ObjectStoreError`. */
  async authorization(): Promise<string | undefined> {
    const { login, clock } = this.#options;
    if (login === undefined) return undefined;
    const secret = (await login.read()).trim();
    if (!secret.includes(":")) return bearer(secret, login.name);
    const isValid = this.#issued?.secret === secret && clock.monotonicMs() < this.#issued.untilMs;
    if (!isValid) this.#issued = await this.#issue(secret, login.name);
    return bearer(this.#issued?.token ?? "", login.name);
  }

  /** The catalog has refused the token. Returns whether there can be another one. */
  forget(): boolean {
    const had = this.#issued !== undefined;
    this.#issued = undefined;
    return had;
  }

  async #issue(secret: string, name: string): Promise<Issued> {
    const { url, scope, clock, send } = this.#options;
    const separator = secret.indexOf(":");
    const form = new URLSearchParams({
      grant_type: "client_credentials",
      client_id: secret.slice(0, separator),
      client_secret: secret.slice(separator + 1),
      scope,
    });
    const headers = { "content-type": "application/x-www-form-urlencoded", accept: "application/json" };
    const request = { method: "POST", url, headers, body: form.toString(), ...catalogRequestLimits };
    const response = await send(request);
    const { access_token: token, expires_in: seconds } = (parseJsonBody(response) ?? {}) as {
      readonly access_token?: unknown;
      readonly expires_in?: unknown;
    };
    if (response.status >= 300 || typeof token !== "string")
      throw new LakeError(
        "refused",
        `The token request to ${url.href} with ${name} failed: ${describeErrorResponse(response)}`,
      );
    const validSeconds = typeof seconds === "number" && seconds > 0 ? seconds : defaultLifetimeSeconds;
    // Renewed a little earlier, so that it is still valid when the request arrives.
    return { token, secret, untilMs: clock.monotonicMs() + validSeconds * 900 };
  }
}

function bearer(token: string, name: string): string {
  if (/^[\x21-\x7e]+$/.test(token)) return `Bearer ${token}`;
  throw new LakeError("refused", `${name} must be a token, or CLIENT_ID:CLIENT_SECRET`);
}
