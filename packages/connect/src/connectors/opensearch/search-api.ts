/** OpenSearch's and Elasticsearch's HTTP API, as far as a sink needs it. */
import type { HttpResponse } from "@samsa/env";
import { parseExactJson, parseRoundedJson } from "@samsa/values";
import { type ConnectorContext, RecordRefused, type SettingDefinitions } from "../../connector/index.ts";
import { type HttpEndpoint, httpRequestTimeoutMs, parseHttpEndpoint } from "../http/http-endpoint.ts";
import { type DocumentFields, unreadableDocument } from "../row-names/row-writes.ts";
import {
  type BulkAction,
  type BulkResult,
  bulkConditionOf,
  type DocumentLocation,
  type DocumentRevision,
  parseBulkResults,
} from "./bulk-items.ts";

export interface IndexMapping {
  readonly _meta?: DocumentFields;
  readonly dynamic?: unknown;
  readonly dynamic_templates?: readonly unknown[];
  readonly properties?: DocumentFields;
  /** The name is an alias of several indexes, and this is the mapping of one of them. */
  readonly isOfSeveral?: boolean;
}

interface IndexDescription {
  readonly aliases?: DocumentFields;
  readonly settings?: DocumentFields;
  readonly mappings?: IndexMapping;
}

interface DocumentName {
  readonly index: string;
  readonly id: string;
}

interface Hit {
  readonly _index: string;
  readonly _id: string;
  readonly _version: number;
  readonly _seq_no: number;
  readonly _primary_term: number;
}

interface FoundDocument extends Hit {
  readonly found?: boolean;
  readonly _source?: DocumentFields;
  readonly error?: { readonly type?: string; readonly reason?: string };
}

interface Page {
  readonly _scroll_id?: string;
  readonly timed_out?: boolean;
  readonly _shards?: { readonly failed?: number };
  readonly hits?: { readonly hits?: readonly FoundDocument[] };
}

interface Response {
  readonly status: number;
  readonly text: string;
}

type Method = "GET" | "POST" | "PUT" | "DELETE";
type Context = Pick<ConnectorContext<SettingDefinitions>, "signal" | "kafka">;

const invalid = 400;
const forbidden = 403;
const missing = 404;
const tooLarge = 413;
const pageSize = 1000;
const responseBytesMax = 256 * 1024 * 1024;
const redirects: ReadonlySet<number> = new Set([301, 302, 307, 308]);
const redirectsMax = 20;
const refusalStatuses: ReadonlySet<number> = new Set([400, 401, 402, 403, 404, 405, 501]);
const refusalTypes = /^(?:security|illegal_argument|routing_missing)_exception$/;

/** The server does not allow or implement a request, so a retry gets the same response. */
export class RequestRefused extends Error {}

export class OpenSearchApi {
  readonly #target: HttpEndpoint;
  readonly #ca: string | undefined;
  readonly #context: Context;

  constructor(url: string, ca: string | undefined, context: Context) {
    this.#target = parseHttpEndpoint(url.endsWith("/") ? url : `${url}/`);
    this.#ca = ca;
    this.#context = context;
  }

  async bulk(actions: readonly BulkAction[]): Promise<BulkResult[]> {
    if (actions.length === 0) return [];
    const lines = actions.flatMap((each) => [
      JSON.stringify({ [each.action]: { _index: each.index, _id: each.id, ...bulkConditionOf(each) } }),
      ...(each.document === undefined ? [] : [each.document]),
    ]);
    const { status, text } = await this.#request("POST", "_bulk", `${lines.join("\n")}\n`, tooLarge);
    // The worker halves the batch until it fits.
    if (status === tooLarge) throw new RecordRefused(undefined, "the document exceeds http.max_content_length");
    return parseBulkResults(actions, JSON.parse(text));
  }

  /** Undefined if there is no such index. */
  async mapping(index: string): Promise<IndexMapping | undefined> {
    const [first, second] = Object.values(await this.#mappings(index));
    return first && { ...first.mappings, isOfSeveral: second !== undefined };
  }

  /** Returns the mapping of the index, or those of an alias's indexes, by their names. */
  async #mappings(index: string): Promise<Record<string, { mappings?: IndexMapping }>> {
    const { status, text } = await this.#request("GET", `${encodeURIComponent(index)}/_mapping`, undefined, missing);
    return status === missing ? {} : (parseRoundedJson(text) as Record<string, { mappings?: IndexMapping }>);
  }

  /** Returns the ids of the index or of an alias's indexes, by their names. They are undefined if settings cannot be read. */
  async indexIds(name: string): Promise<Map<string, string | undefined>> {
    type Settings = { readonly uuid?: string; readonly history?: { readonly uuid?: string } };
    try {
      const { text } = await this.#request("GET", `${encodeURIComponent(name)}/_settings/index.*uuid`);
      const indexes = Object.entries(JSON.parse(text) as Record<string, { settings?: { index?: Settings } } | null>);
      const ids = indexes.flatMap(([index, found]) => {
        const { uuid, history } = found?.settings?.index ?? {};
        return uuid === undefined ? [] : [[index, uuid + (history?.uuid ?? "")] as const];
      });
      if (ids.length > 0) return new Map(ids);
    } catch (error) {
      if (!(error instanceof RequestRefused)) throw error;
    }
    return new Map(Object.keys(await this.#mappings(name)).map((index) => [index, undefined]));
  }

  /** False if the user may not read aliases. The server responds with 404 if the name is that of an index. */
  async isFilteredAlias(name: string): Promise<boolean> {
    try {
      const { text } = await this.#request("GET", `_alias/${encodeURIComponent(name)}`);
      const indexes = JSON.parse(text) as Record<string, { aliases?: Record<string, { filter?: unknown }> }>;
      return Object.values(indexes).some(({ aliases }) => aliases?.[name]?.filter !== undefined);
    } catch (error) {
      if (error instanceof RequestRefused) return false;
      throw error;
    }
  }

  /** Replaces `_meta` as a whole. */
  async setMeta(index: string, meta: DocumentFields): Promise<void> {
    await this.#request("PUT", `${encodeURIComponent(index)}/_mapping`, JSON.stringify({ _meta: meta }));
  }

  /** Returns the reason if the server refuses the fields, such as when one has another type by now. */
  async addFields(index: string, properties: DocumentFields): Promise<string | undefined> {
    const path = `${encodeURIComponent(index)}/_mapping`;
    const { status, text } = await this.#request("PUT", path, JSON.stringify({ properties }), invalid);
    return status === invalid ? text.slice(0, 500) : undefined;
  }

  /** Undefined if the name is an alias, or if the user may not read the settings. */
  async describeIndex(index: string): Promise<IndexDescription | undefined> {
    const { status, text } = await this.#request(
      "GET",
      `${encodeURIComponent(index)}?flat_settings=true`,
      undefined,
      forbidden,
    );
    return status === forbidden ? undefined : JSON.parse(text)[index];
  }

  /** Returns false if the user may not. */
  async deleteIndex(index: string): Promise<boolean> {
    return (await this.#request("DELETE", encodeURIComponent(index), undefined, forbidden)).status !== forbidden;
  }

  /** Does nothing if another task was first. */
  async createIndex(index: string, description: IndexDescription = {}): Promise<void> {
    const { status, text } = await this.#request(
      "PUT",
      encodeURIComponent(index),
      JSON.stringify(description),
      invalid,
    );
    if (status === invalid && !text.includes("resource_already_exists_exception"))
      throw new Error(`The index ${index} cannot be created: ${text.slice(0, 500)}`);
  }

  /** Undefined for documents that do not exist. */
  async documents(names: readonly DocumentName[]): Promise<(DocumentFields | undefined)[]> {
    return (await this.#get(names, true)).map((found) => found && (found._source ?? unreadableDocument));
  }

  /** Undefined for documents that do not exist. */
  async revisions(names: readonly DocumentName[]): Promise<(DocumentRevision | undefined)[]> {
    return (await this.#get(names, false)).map((found) => found && revisionOf(found));
  }

  /**
   * Returns the versions of the documents that exist. Returns undefined if the user may not read them, if the server
   * lacks `_mget`, if the index is an alias of several, or if it has an ingest pipeline, which can change ids.
   */
  async versionsIfReadable(index: string, ids: readonly string[]): Promise<Map<string, number> | undefined> {
    try {
      const { text } = await this.#request("GET", `${encodeURIComponent(index)}/_settings/index.*_pipeline`);
      if (/_pipeline":"(?!_none")/.test(text)) return undefined;
      const names = ids.map((id) => ({ index, id }));
      return new Map((await this.#get(names, false)).flatMap((found) => (found ? [[found._id, found._version]] : [])));
    } catch (error) {
      if (error instanceof RequestRefused) return undefined;
      throw error;
    }
  }

  /** Whether an id in the index misses the document that was written with it. Only a read shows another routing. */
  async hasMovedDocuments(index: string, written: ReadonlyMap<string, DocumentLocation>): Promise<boolean> {
    if ([...written].some(([id, location]) => location.id !== id)) return true;
    const locations = [...written.values()];
    try {
      const found = await this.#get(
        Array.from(written.keys(), (id) => ({ index, id })),
        false,
      );
      return locations.some(
        (each, at) => found[at]?._index !== each.index || (found[at]?._version ?? 0) < each.version,
      );
    } catch (error) {
      if (!(error instanceof RequestRefused)) throw error;
      const names = Object.keys(await this.#mappings(index));
      return locations.some((each) => !names.includes(String(each.index)));
    }
  }

  async #get(names: readonly DocumentName[], withSource: boolean): Promise<(FoundDocument | undefined)[]> {
    if (names.length === 0) return [];
    const body = JSON.stringify({ docs: names.map(({ index, id }) => ({ _index: index, _id: id })) });
    const { text } = await this.#request("POST", withSource ? "_mget" : "_mget?_source=false", body);
    const { docs } = parseExactJson(text) as { readonly docs?: readonly FoundDocument[] };
    if (docs === undefined) throw new RequestRefused("The response to _mget has no list of documents.");
    return names.map(({ index, id }, at) => {
      const { found, error } = docs[at] ?? {};
      if (found === true) return docs[at];
      if (found === false || error?.type === "index_not_found_exception") return undefined;
      const reason = error === undefined ? "the response omits it" : `${error.type}: ${error.reason}`;
      const message = `The document ${id} of the index ${index} cannot be read: ${reason}`;
      throw refusalTypes.test(error?.type ?? "") ? new RequestRefused(message) : new Error(message);
    });
  }

  /** Rejects if the server cannot be reached, or refuses the login. A user may lack the permission for this request. */
  async check(): Promise<void> {
    await this.#request("GET", "", undefined, 403);
  }

  /** Yields all documents of the index, in pages. */
  async *versions(
    index: string,
    { withSource = false } = {},
  ): AsyncGenerator<
    readonly (DocumentRevision & { readonly id: string; readonly source?: DocumentFields })[],
    void,
    undefined
  > {
    const read = async (path: string, body?: object): Promise<Page> => {
      const page = (withSource ? parseExactJson : JSON.parse)(
        (await this.#request("POST", path, body && JSON.stringify(body))).text,
      ) as Page;
      if (page._shards?.failed !== 0 || page.timed_out === true)
        throw new Error(`A search in the index ${index} timed out or failed on some shards.`);
      return page;
    };
    await read(`${encodeURIComponent(index)}/_refresh`);
    const query = { size: pageSize, version: true, seq_no_primary_term: true, _source: withSource, sort: ["_doc"] };
    let page = await read(`${encodeURIComponent(index)}/_search?scroll=2m`, query);
    for (;;) {
      const hits = page.hits?.hits;
      if (hits === undefined) throw new Error(`The response to a search in the index ${index} has no list of hits.`);
      if (hits.length === 0) return;
      yield hits.map((hit) => ({ id: hit._id, ...revisionOf(hit), ...(hit._source && { source: hit._source }) }));
      page = await read("_search/scroll", { scroll: "2m", scroll_id: page._scroll_id });
    }
  }

  /** Rejects if the server cannot be reached, or if the status is neither 200, 201 nor `expected`. */
  async #request(method: Method, path: string, body?: string, expected?: number): Promise<Response> {
    const { status, body: content } = await this.#send(method, path, body);
    const text = content.toString();
    if ([200, 201, expected].includes(status)) return { status, text };
    const message = `${this.#target.url.host} responds with ${status}: ${text.slice(0, 500)}`;
    throw refusalStatuses.has(status) ? new RequestRefused(message) : new Error(message);
  }

  /** Follows redirects with the same request. The login is only sent to the configured server. */
  async #send(method: Method, path: string, body: string | undefined): Promise<HttpResponse> {
    const { url: base, authorization } = this.#target;
    const { kafka, signal } = this.#context;
    let url = new URL(path, base);
    for (let redirected = 0; ; redirected++) {
      const headers = {
        "content-type": path === "_bulk" ? "application/x-ndjson" : "application/json",
        ...(authorization === undefined || url.origin !== base.origin ? {} : { authorization }),
      };
      const response = await kafka.cluster.world.http.request({
        method,
        url,
        headers,
        body,
        signal,
        responseBytesMax,
        tls: { ca: this.#ca },
        timeoutMs: httpRequestTimeoutMs,
        pool: "process",
      });
      const { location } = response.headers;
      if (!redirects.has(response.status) || location === undefined || redirected === redirectsMax) return response;
      url = new URL(location, url);
    }
  }
}

function revisionOf({ _version, _seq_no, _primary_term }: Hit): DocumentRevision {
  return { version: _version, sequenceNumber: _seq_no, primaryTerm: _primary_term };
}
