/** Iceberg's REST catalog in memory, with a login by OAuth, whose requests can fail. */
import type { HttpRequest, HttpResponse } from "@samsa/env";
import { parseJson, printJson } from "@samsa/values";
import { LakeError } from "../lake-error.ts";
import { createTableMetadata, type TableMetadata } from "../table/table-metadata.ts";
import {
  applyMetadataUpdates,
  type CommitRequirement,
  checkCommitRequirements,
  type MetadataUpdate,
} from "../table/updates.ts";
import type { InjectedFault } from "./memory-store.ts";

interface TableBody {
  readonly name: string;
  readonly schema: TableMetadata["schemas"][number];
  readonly properties: Readonly<Record<string, string>>;
  readonly namespace: readonly string[];
  readonly requirements: readonly CommitRequirement[];
  readonly updates: readonly MetadataUpdate[];
}

/** The catalog at http://catalog/api with the warehouse `shop`, for the client `samsa` with the password `secret`. */
export class FakeCatalog {
  /** The metadata as text, so that each reader gets its own. */
  readonly tables = new Map<string, string>();
  readonly namespaces = new Set<string>();
  /** The number of the token that is valid. */
  token = 0;
  /** Called for each request. */
  fault: (request: HttpRequest) => InjectedFault | undefined = () => undefined;

  readonly request = async (request: HttpRequest): Promise<HttpResponse> => {
    const fault = this.fault(request);
    if (fault === "refused") return responded(503, { error: { message: "overloaded" } });
    const response = this.#respond(request);
    if (fault === "lost response") throw new Error("the connection was lost");
    return response;
  };

  #respond({ url, headers = {}, body: sent = "" }: HttpRequest): HttpResponse {
    const body = sent.toString();
    const path = url.pathname.replace(/^\/api\/v1\//, "");
    if (url.hostname !== "catalog") throw Object.assign(new Error("getaddrinfo ENOTFOUND"), { code: "ENOTFOUND" });
    if (path === url.pathname) return { status: 404, headers: {}, body: Buffer.from("<h1>Not found</h1>") };
    if (path === "oauth/tokens") {
      const form = new URLSearchParams(body);
      if (form.get("client_secret") !== "secret") return responded(401, { error: "invalid_client" });
      return responded(200, { access_token: `token-${++this.token}`, expires_in: 3600 });
    }
    if (headers.authorization !== `Bearer token-${this.token}`) return failure(401, "Not authorized");
    if (path === "config") {
      const isKnown = url.searchParams.get("warehouse") === "shop";
      return isKnown ? responded(200, { defaults: {}, overrides: { prefix: "w/1" } }) : failure(404, "No warehouse");
    }
    try {
      return this.#respondWithTable(path.replace(/^w\/1\//, "").split("/"), body);
    } catch (error) {
      if (!(error instanceof LakeError)) throw error;
      return failure(error.problem === "conflict" ? 409 : 400, error.message);
    }
  }

  #respondWithTable([, namespace, tables, name]: readonly string[], text: string): HttpResponse {
    const body = (text === "" ? undefined : parseJson(text)) as TableBody | undefined;
    if (namespace === undefined) {
      this.namespaces.add(body?.namespace.join("%1F") ?? "");
      return responded(200, {});
    }
    if (tables === undefined || !this.namespaces.has(namespace)) return failure(404, `No namespace ${namespace}`);
    if (name === undefined && body !== undefined) return this.#create(body);
    const before = this.tables.get(name ?? "");
    if (before === undefined) return failure(404, `No table ${name}`);
    if (body === undefined) return loaded(before);
    const metadata = parseJson(before) as TableMetadata;
    checkCommitRequirements(metadata, body.requirements);
    const changed = body.updates.reduce(applyUpdate, metadata);
    this.tables.set(name ?? "", printJson(changed));
    // Some releases of Lakekeeper have this member.
    return responded(200, { metadata: changed, config: null });
  }

  #create({ name, schema, properties }: TableBody): HttpResponse {
    if (this.tables.has(name)) return failure(409, `${name} exists`);
    const ids = schema.fields.map(({ id }) => id);
    const table = { uuid: name, location: `s3://lake/wh/${name}-1/`, topic: "", topicId: "", nowMs: 1 };
    const metadata = createTableMetadata({ ...table, columns: schema.fields, lastColumnId: Math.max(...ids) });
    this.tables.set(name, printJson({ ...metadata, properties }));
    return loaded(this.tables.get(name) ?? "");
  }
}

/** Samsa's own catalog has no partition specs and sort orders. */
function applyUpdate(metadata: TableMetadata, update: MetadataUpdate): TableMetadata {
  if (update.action === "set-default-spec") return { ...metadata, "default-spec-id": update["spec-id"] };
  if (update.action === "set-default-sort-order")
    return { ...metadata, "default-sort-order-id": update["sort-order-id"] };
  if (update.action === "remove-partition-specs") {
    const kept = metadata["partition-specs"]?.filter((spec) => !update["spec-ids"].includes(spec["spec-id"]));
    return { ...metadata, "partition-specs": kept ?? [] };
  }
  if (update.action === "add-sort-order") return metadata;
  return applyMetadataUpdates(metadata, [update], metadata["last-updated-ms"] + 1);
}

function loaded(metadata: string): HttpResponse {
  const table = { "metadata-location": "s3://lake/metadata.json", metadata: parseJson(metadata) };
  const credentials = [{ prefix: "s3://lake/wh/orders-1/", config: { "s3.access-key-id": "given" } }];
  return responded(200, { ...table, config: { "s3.region": "north" }, "storage-credentials": credentials });
}

function failure(status: number, message: string): HttpResponse {
  return responded(status, { error: { message, type: "Refused", code: status } });
}

function responded(status: number, body: object): HttpResponse {
  return { status, headers: {}, body: Buffer.from(printJson(body)) };
}
