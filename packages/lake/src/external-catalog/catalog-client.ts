/** Requests to another catalog by Iceberg's REST protocol. Snapshot ids keep all their digits. */
import { describeTlsError } from "@samsa/client/internals";
import { type Clock, type HttpRequest, type HttpResponse, ObjectStoreError } from "@samsa/env";
import { printJson } from "@samsa/values";
import { LakeError } from "../lake-error.ts";
import { catalogErrorMessageOf, describeErrorResponse, parseJsonBody } from "./catalog-response.ts";
import { type CatalogSettings, catalogLoginEnvVariable, catalogSettingNames } from "./catalog-settings.ts";
import { type CatalogLogin, CatalogTokenProvider, catalogRequestLimits } from "./catalog-tokens.ts";

export interface CatalogClientOptions {
  readonly settings: CatalogSettings;
  readonly login: CatalogLogin | undefined;
  readonly clock: Clock;
  readonly request: (request: HttpRequest) => Promise<HttpResponse>;
}

/** The second is Iceberg's own status for a token that has expired. */
const loginStatuses: ReadonlySet<number> = new Set([401, 419]);
const passingStatuses: ReadonlySet<number> = new Set([408, 429]);

export class CatalogClient {
  /** The levels of the namespace of all tables. */
  readonly namespace: readonly string[];
  readonly #options: CatalogClientOptions;
  readonly #base: string;
  readonly #tokens: CatalogTokenProvider;
  /** What comes before `namespaces` in all paths: the catalog decides. */
  #prefix: string | undefined;
  #hasResponded = false;

  constructor(options: CatalogClientOptions) {
    const { settings, login, clock } = options;
    this.#options = options;
    this.namespace = settings.namespace.split(".");
    this.#base = settings.url.replace(/\/+$/, "").replace(/\/v1$/, "");
    const url = new URL(settings.tokenUrl ?? `${this.#base}/v1/oauth/tokens`);
    const setting = settings.tokenUrl === undefined ? catalogSettingNames.url : catalogSettingNames.tokenUrl;
    const send = (request: HttpRequest) => this.#send(request, setting);
    this.#tokens = new CatalogTokenProvider({ login, url, scope: settings.scope, clock, send });
  }

  /** For messages. */
  get address(): string {
    return this.#base;
  }

  /** The path of the namespace. */
  get namespacePath(): string {
    return `namespaces/${encodeURIComponent(this.namespace.join("\u001f"))}`;
  }

  /**
   * Resolves to the response's JSON. Rejects with `LakeError` if the catalog refuses the request, and with
   * `ObjectStoreError` if it is unknown whether the request has had an effect.
   */
  async request(method: "GET" | "POST", path: string, body?: object): Promise<unknown> {
    this.#prefix ??= await this.#readPrefix();
    const response = await this.#authorizedRequest(method, `${this.#prefix}${path}`, body);
    if (response.status < 300) return parseJsonBody(response);
    throw this.#failureOf(response);
  }

  async #readPrefix(): Promise<string> {
    const { warehouse } = this.#options.settings;
    const query = warehouse === undefined ? "" : `?warehouse=${encodeURIComponent(warehouse)}`;
    const response = await this.#authorizedRequest("GET", `config${query}`);
    const isUnknown = response.status === 400 || response.status === 404;
    if (isUnknown && catalogErrorMessageOf(response) !== undefined) {
      const setting = `${catalogSettingNames.warehouse}${warehouse === undefined ? " is not set" : `=${warehouse}`}`;
      throw new LakeError("refused", `${setting}: ${this.#describeResponse(response)}`);
    }
    if (response.status >= 300) throw this.#failureOf(response);
    const { defaults, overrides } = (parseJsonBody(response) ?? {}) as Readonly<
      Record<string, Readonly<Record<string, unknown>> | undefined>
    >;
    if (defaults === undefined && overrides === undefined) throw this.#noCatalog(response);
    const prefix = overrides?.prefix ?? defaults?.prefix;
    return typeof prefix === "string" && prefix !== "" ? `${prefix}/` : "";
  }

  /** A refused token is renewed once. */
  async #authorizedRequest(method: "GET" | "POST", path: string, body?: object): Promise<HttpResponse> {
    for (let isRenewed = false; ; isRenewed = true) {
      const authorization = await this.#tokens.authorization();
      const headers = {
        accept: "application/json",
        "content-type": "application/json",
        // Requests credentials for the object store.
        "x-iceberg-access-delegation": "vended-credentials",
        ...(authorization === undefined ? {} : { authorization }),
      };
      const url = new URL(`${this.#base}/v1/${path}`);
      const text = body === undefined ? undefined : printJson(body);
      const response = await this.#send(
        { method, url, headers, body: text, ...catalogRequestLimits },
        catalogSettingNames.url,
      );
      if (!loginStatuses.has(response.status) || isRenewed || !this.#tokens.forget()) return response;
    }
  }

  /** `setting`: has the address, which is probably wrong until a first response arrives. */
  async #send(request: HttpRequest, setting: string): Promise<HttpResponse> {
    try {
      const response = await this.#options.request(request);
      this.#hasResponded = true;
      return response;
    } catch (error) {
      const { protocol, origin, host } = request.url;
      const { message = String(error), code = "" } = (error ?? {}) as {
        readonly message?: string;
        readonly code?: string;
      };
      const reason = (protocol === "https:" ? describeTlsError(code, host) : undefined) ?? (message || code);
      const failure = `${origin} does not respond: ${reason}`;
      if (this.#hasResponded) throw new ObjectStoreError("unavailable", failure, { cause: error });
      throw new LakeError("refused", `${setting}: ${failure}`, { cause: error });
    }
  }

  #failureOf(response: HttpResponse): Error {
    const { status } = response;
    const description = this.#describeResponse(response);
    if (status >= 500 || passingStatuses.has(status)) return new ObjectStoreError("unavailable", description);
    const name = this.#options.login?.name;
    if (loginStatuses.has(status))
      return new LakeError(
        "refused",
        `${name ?? catalogLoginEnvVariable} is ${name === undefined ? "not set" : "wrong"}: ${description}`,
      );
    if (status === 403)
      return new LakeError(
        "refused",
        `The login in ${name ?? catalogLoginEnvVariable} has no permission: ${description}`,
      );
    if (catalogErrorMessageOf(response) === undefined) return this.#noCatalog(response);
    return new LakeError(status === 404 ? "missing" : status === 409 ? "conflict" : "refused", description);
  }

  #describeResponse(response: HttpResponse): string {
    return `the catalog at ${this.#base} responded: ${describeErrorResponse(response)}`;
  }

  #noCatalog({ status }: HttpResponse): LakeError {
    return new LakeError(
      "refused",
      `${catalogSettingNames.url}: there is no Iceberg catalog at ${this.#base} (HTTP ${status})`,
    );
  }
}
