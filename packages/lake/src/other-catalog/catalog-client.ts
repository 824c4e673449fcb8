/** Requests to another catalog by Iceberg's REST protocol. Snapshot ids keep all their digits. */
import { tlsReason } from "@samsa/client/internals";
import { type Clock, type HttpRequest, type HttpResponse, ObjectStoreError } from "@samsa/env";
import { printJson } from "@samsa/values";
import { LakeError } from "../lake-error.ts";
import { jsonIn, messageIn, wordsOf } from "./catalog-answer.ts";
import { type CatalogSettings, catalogKeys, loginVariable } from "./catalog-settings.ts";
import { type CatalogLogin, CatalogTokens, requestLimits } from "./catalog-tokens.ts";

export interface CatalogClientOptions {
  readonly settings: CatalogSettings;
  readonly login: CatalogLogin | undefined;
  readonly clock: Clock;
  readonly ask: (request: HttpRequest) => Promise<HttpResponse>;
}

/** The second is Iceberg's own status for a token that has expired. */
const loginStatuses: ReadonlySet<number> = new Set([401, 419]);
const passingStatuses: ReadonlySet<number> = new Set([408, 429]);

export class CatalogClient {
  /** The levels of the namespace of all tables. */
  readonly namespace: readonly string[];
  readonly #options: CatalogClientOptions;
  readonly #base: string;
  readonly #tokens: CatalogTokens;
  /** What comes before `namespaces` in all paths: the catalog decides. */
  #prefix: string | undefined;
  #hasAnswered = false;

  constructor(options: CatalogClientOptions) {
    const { settings, login, clock } = options;
    this.#options = options;
    this.namespace = settings.namespace.split(".");
    this.#base = settings.url.replace(/\/+$/, "").replace(/\/v1$/, "");
    const url = new URL(settings.tokenUrl ?? `${this.#base}/v1/oauth/tokens`);
    const setting = settings.tokenUrl === undefined ? catalogKeys.url : catalogKeys.tokenUrl;
    const send = (request: HttpRequest) => this.#send(request, setting);
    this.#tokens = new CatalogTokens({ login, url, scope: settings.scope, clock, send });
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
  async ask(method: "GET" | "POST", path: string, body?: object): Promise<unknown> {
    this.#prefix ??= await this.#readPrefix();
    const answer = await this.#request(method, `${this.#prefix}${path}`, body);
    if (answer.status < 300) return jsonIn(answer);
    throw this.#failureOf(answer);
  }

  async #readPrefix(): Promise<string> {
    const { warehouse } = this.#options.settings;
    const query = warehouse === undefined ? "" : `?warehouse=${encodeURIComponent(warehouse)}`;
    const answer = await this.#request("GET", `config${query}`);
    const isUnknown = answer.status === 400 || answer.status === 404;
    if (isUnknown && messageIn(answer) !== undefined) {
      const setting = `${catalogKeys.warehouse}${warehouse === undefined ? " is not set" : `=${warehouse}`}`;
      throw new LakeError("refused", `${setting}: ${this.#says(answer)}`);
    }
    if (answer.status >= 300) throw this.#failureOf(answer);
    const { defaults, overrides } = (jsonIn(answer) ?? {}) as Readonly<
      Record<string, Readonly<Record<string, unknown>> | undefined>
    >;
    if (defaults === undefined && overrides === undefined) throw this.#noCatalog(answer);
    const prefix = overrides?.prefix ?? defaults?.prefix;
    return typeof prefix === "string" && prefix !== "" ? `${prefix}/` : "";
  }

  /** A refused token is renewed once. */
  async #request(method: "GET" | "POST", path: string, body?: object): Promise<HttpResponse> {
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
      const answer = await this.#send({ method, url, headers, body: text, ...requestLimits }, catalogKeys.url);
      if (!loginStatuses.has(answer.status) || isRenewed || !this.#tokens.forget()) return answer;
    }
  }

  /** `setting`: has the address, which is probably wrong until a first response arrives. */
  async #send(request: HttpRequest, setting: string): Promise<HttpResponse> {
    try {
      const answer = await this.#options.ask(request);
      this.#hasAnswered = true;
      return answer;
    } catch (error) {
      const { protocol, origin, host } = request.url;
      const { message = String(error), code = "" } = (error ?? {}) as {
        readonly message?: string;
        readonly code?: string;
      };
      const reason = (protocol === "https:" ? tlsReason(code, host) : undefined) ?? (message || code);
      const failure = `${origin} does not respond: ${reason}`;
      if (this.#hasAnswered) throw new ObjectStoreError("unavailable", failure, { cause: error });
      throw new LakeError("refused", `${setting}: ${failure}`, { cause: error });
    }
  }

  #failureOf(answer: HttpResponse): Error {
    const { status } = answer;
    const says = this.#says(answer);
    if (status >= 500 || passingStatuses.has(status)) return new ObjectStoreError("unavailable", says);
    const name = this.#options.login?.name;
    if (loginStatuses.has(status))
      return new LakeError(
        "refused",
        `${name ?? loginVariable} is ${name === undefined ? "not set" : "wrong"}: ${says}`,
      );
    if (status === 403)
      return new LakeError("refused", `The login in ${name ?? loginVariable} has no permission: ${says}`);
    if (messageIn(answer) === undefined) return this.#noCatalog(answer);
    return new LakeError(status === 404 ? "missing" : status === 409 ? "conflict" : "refused", says);
  }

  #says(answer: HttpResponse): string {
    return `the catalog at ${this.#base} responded: ${wordsOf(answer)}`;
  }

  #noCatalog({ status }: HttpResponse): LakeError {
    return new LakeError(
      "refused",
      `${catalogKeys.url}: there is no Iceberg catalog at ${this.#base} (HTTP ${status})`,
    );
  }
}
