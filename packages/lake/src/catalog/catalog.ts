/**
 * Iceberg's REST catalog over the tables: what each request returns, without HTTP. When an engine loads a table, it has
 * every record that was acknowledged before.
 */
import { messageOf } from "@samsa/env";
import { parseJson, printJson } from "@samsa/values";
import { nestedFieldCount } from "../columns/nested-evolution.ts";
import { LakeError } from "../lake-error.ts";
import { lacksKeyColumn } from "../latest/required-columns.ts";
import { readCurrentManifests } from "../table/live-files.ts";
import {
  hasReplacedColumns,
  outdatedBranchProblems,
  outdatedDataFileProblem,
  rolledBackColumns,
} from "../table/replaced-columns.ts";
import { withRollbackRecorded } from "../table/rollbacks.ts";
import { unsupportedFeatureProblem } from "../table/supported-features.ts";
import { currentSnapshot, isSameSnapshotId, type TableMetadata, topicOfTable } from "../table/table-metadata.ts";
import type { TableVersion } from "../table/table-versions.ts";
import {
  applyMetadataUpdates,
  type CommitRequirement,
  checkCommitRequirements,
  type MetadataUpdate,
} from "../table/updates.ts";
import type { Warehouse } from "../table/warehouse.ts";
import type { CatalogPermissions } from "../topics/permissions.ts";
import type { TableService } from "../topics/tables.ts";
import { withoutMergeSnapshot } from "./merge-snapshots.ts";
import { mayChangeRemoveRows } from "./removes-rows.ts";

export interface CatalogRequest {
  readonly method: string;
  /** The parts of the path after `/v1/`, decoded. */
  readonly path: readonly string[];
  readonly query: URLSearchParams;
  /** The header `X-Client-Version`. */
  readonly client?: string | undefined;
  readonly body: string;
}

export interface CatalogResponse {
  readonly status: number;
  /** JSON; undefined for none. */
  readonly body?: string;
}

const namespace = "kafka";
const tablesPath = "/v1/{prefix}/namespaces/{namespace}/tables";
/** Engines request only these. */
const endpoints = [
  "GET /v1/{prefix}/namespaces",
  "GET /v1/{prefix}/namespaces/{namespace}",
  "HEAD /v1/{prefix}/namespaces/{namespace}",
  `GET ${tablesPath}`,
  `GET ${tablesPath}/{table}`,
  `HEAD ${tablesPath}/{table}`,
  `POST ${tablesPath}/{table}`,
];
/**
 * DuckDB reads the newest state that is older than its query, and a commit for that query is younger. So a response to a
 * reader dates the commits of the last seconds back. The stored times are true, and so are those of older states.
 */
const datedBackMs = 10_000;
/** Iceberg's own libraries read the current snapshot, whatever its time is. So they get the true times. */
const readsCurrentSnapshot = /^(?:Apache |Py)Iceberg/;
/** Samsa's own properties record which records the table has. */
const reservedPrefix = "samsa.";

export class IcebergRestCatalog {
  readonly #tables: TableService;
  readonly #nowMs: () => number;

  constructor(tables: TableService, nowMs: () => number) {
    this.#tables = tables;
    this.#nowMs = nowMs;
  }

  /** Rejects with `LakeError`, `ObjectStoreError` or the error of `permissions`. */
  async handle(
    { method, path, query, client = "", body }: CatalogRequest,
    permissions: CatalogPermissions,
  ): Promise<CatalogResponse> {
    const [first, name, tables, table, ...more] = path;
    const isRead = method === "GET" || method === "HEAD";
    if (first === "config" && name === undefined && isRead) return json({ defaults: {}, overrides: {}, endpoints });
    if (method === "POST" && isUnsupported(path))
      return failure(406, "UnsupportedOperationException", readOnly().message);
    if (first !== "namespaces" || more.length > 0 || (tables !== undefined && tables !== "tables"))
      return failure(404, "NotFoundException", `Samsa's catalog has no route ${method} /v1/${path.join("/")}.`);
    // An empty parent counts as none.
    const named = name ?? (query.get("parent") || undefined);
    if (named !== undefined && named !== namespace)
      return failure(404, "NoSuchNamespaceException", `There is no namespace ${named}, only ${namespace}.`);
    if (table === undefined && !isRead) throw readOnly();
    if (name === undefined) return json({ namespaces: named === undefined ? [[namespace]] : [] });
    if (tables === undefined)
      return method === "HEAD" ? { status: 204 } : json({ namespace: [namespace], properties: {} });
    if (table === undefined) {
      const names = await this.#tables.visible(permissions);
      return json({ identifiers: names.map((each) => ({ namespace: [namespace], name: each })) });
    }
    if (method === "POST") return this.#commit(table, body, permissions);
    if (!isRead) throw readOnly();
    const checkOwner = await this.#authorize(table, permissions, ["READ"]);
    if (method === "HEAD") {
      await checkOwner(await this.#tables.load(table));
      return { status: 204 };
    }
    const snapshots = query.get("snapshots") ?? "all";
    if (snapshots !== "all" && snapshots !== "refs")
      throw new LakeError("refused", 'The query parameter "snapshots" must be "all" or "refs".');
    const latestMs = this.#nowMs() - datedBackMs;
    const stored = await this.#tables.loadForReader(table);
    await checkOwner(stored);
    const version = readsCurrentSnapshot.test(client) ? stored : datedBack(stored, latestMs);
    return loaded(snapshots === "all" ? version : withReferencedSnapshots(version));
  }

  /**
   * Requires the permissions for the table's topic. Several topics can name one table, so the returned function must be
   * called with the version that is loaded: only that shows to which of them the table belongs.
   */
  async #authorize(
    table: string,
    permissions: CatalogPermissions,
    operations: readonly ("READ" | "WRITE")[],
  ): Promise<(version: TableVersion) => Promise<void>> {
    const require = async (topic: string | undefined) => {
      for (const right of operations) await permissions.require(right, topic);
    };
    const assumed = this.#tables.topicOf(table);
    await require(assumed);
    return async ({ metadata }) => {
      const owner = topicOfTable(metadata)?.topic;
      if (owner !== assumed) await require(owner);
    };
  }

  /** A change by another engine, such as Spark when it merges files. */
  async #commit(table: string, body: string, permissions: CatalogPermissions): Promise<CatalogResponse> {
    // The response has the table's metadata, with bounds of values.
    const checkOwner = await this.#authorize(table, permissions, ["WRITE", "READ"]);
    const { requirements = [], updates = [] } = parsed(body);
    for (const update of updates) refuseReservedProperties(update);
    const { versions } = this.#tables.writerOf(table);
    const version = await this.#tables.load(table);
    await checkOwner(version);
    checkCommitRequirements(version.metadata, requirements);
    const nowMs = this.#nowMs();
    const changed = checkUpdates(version.metadata, updates, nowMs);
    const besidesMerge = await withoutMergeSnapshot(versions.warehouse, version.metadata, changed);
    if (mayChangeRemoveRows(version.metadata, besidesMerge))
      await permissions.require("DELETE", topicOfTable(version.metadata)?.topic);
    if (currentSnapshot(changed) === undefined && changed.snapshots.length > 0)
      throw new LakeError("refused", "The commit is refused, because the table would have no current snapshot.");
    const dangling = danglingReferences(changed).find((name) => !danglingReferences(version.metadata).includes(name));
    if (dangling !== undefined)
      throw new LakeError(
        "refused",
        `The tag or branch ${dangling} would refer to a missing snapshot. The snapshot may have expired.`,
      );
    await checkAddedFiles(versions.warehouse, changed, updates);
    const all = withRollbackRecorded(version.metadata, updates);
    try {
      return loaded(await versions.commit(version, { requirements, updates: all, nowMs }));
    } catch (error) {
      if (error instanceof LakeError) throw error;
      // The commit may have taken effect. After other errors, engines delete the files of its snapshot.
      return failure(500, "CommitStateUnknownException", messageOf(error));
    }
  }
}

/** Returns the changed metadata. Throws `LakeError` if the table could not be read afterwards. */
function checkUpdates(metadata: TableMetadata, updates: readonly MetadataUpdate[], nowMs: number): TableMetadata {
  let changed: TableMetadata;
  try {
    changed = applyMetadataUpdates(metadata, updates, nowMs);
    // This throws for a nested type without its members.
    for (const { fields } of changed.schemas.slice(metadata.schemas.length)) nestedFieldCount(fields);
  } catch (error) {
    if (error instanceof LakeError) throw error;
    throw new LakeError("refused", "One of the table updates in the request lacks a required field.", { cause: error });
  }
  const hasSchema = changed.schemas.some((schema) => schema["schema-id"] === changed["current-schema-id"]);
  if (!hasSchema)
    throw new LakeError("refused", "The commit is refused, because the table would have no current schema.");
  const before = rolledBackColumns(metadata);
  const rolledBack = rolledBackColumns(changed).find((name) => !before.includes(name));
  if (rolledBack !== undefined)
    throw new LakeError(
      "refused",
      `The column ${rolledBack} would be NULL: the snapshot is from before the column got a wider type. Choose a later snapshot, or drop the column first.`,
    );
  if (lacksKeyColumn(changed) && !lacksKeyColumn(metadata))
    throw new LakeError(
      "refused",
      "The column kafka_key cannot be dropped: the table needs it to find the latest row of each key.",
    );
  const known = [unsupportedFeatureProblem(metadata), ...outdatedBranchProblems(metadata)];
  const problem = [unsupportedFeatureProblem(changed), ...outdatedBranchProblems(changed)].find(
    (each) => each && !known.includes(each),
  );
  if (problem !== undefined) throw new LakeError("refused", problem);
  return changed;
}

/** Iceberg's Java library cannot load a table with a tag or a branch whose snapshot is missing. */
function danglingReferences({ refs, snapshots }: TableMetadata): readonly string[] {
  const ids = new Set(snapshots.map((each) => String(each["snapshot-id"])));
  return Object.entries(refs).flatMap(([name, { "snapshot-id": id }]) => (ids.has(String(id)) ? [] : [name]));
}

/** Rejects with `LakeError` if a new snapshot adds a file whose values could not be read. */
async function checkAddedFiles(
  warehouse: Warehouse,
  changed: TableMetadata,
  updates: readonly MetadataUpdate[],
): Promise<void> {
  for (const update of updates) {
    if (update.action !== "add-snapshot" || !hasReplacedColumns(changed)) continue;
    const id = update.snapshot["snapshot-id"];
    const manifests = await readCurrentManifests(warehouse, { ...changed, "current-snapshot-id": id });
    const added = manifests.flatMap(({ entries }) =>
      entries.filter((entry) => isSameSnapshotId(entry.snapshot_id ?? -1, id)),
    );
    const problem = outdatedDataFileProblem(changed, added);
    if (problem !== undefined) throw new LakeError("refused", problem);
  }
}

interface CommitBody {
  readonly requirements?: readonly CommitRequirement[];
  readonly updates?: readonly MetadataUpdate[];
}

function parsed(body: string): CommitBody {
  let value: unknown;
  try {
    value = parseJson(body);
  } catch (error) {
    throw new LakeError("refused", "The request body is not valid JSON.", { cause: error });
  }
  const { requirements, updates } = (value ?? {}) as CommitBody;
  const areLists = [requirements, updates].every(
    (list) => list === undefined || (Array.isArray(list) && list.every(isObject)),
  );
  if (isObject(value) && areLists) return value as CommitBody;
  throw new LakeError("refused", 'The request body must have the arrays "requirements" and "updates".');
}

function isObject(value: unknown): boolean {
  return typeof value === "object" && value !== null;
}

function refuseReservedProperties(update: MetadataUpdate): void {
  const names =
    update.action === "set-properties"
      ? Object.keys(update.updates)
      : update.action === "remove-properties"
        ? update.removals
        : [];
  const reserved = names.find((name) => name.startsWith(reservedPrefix));
  if (reserved !== undefined)
    throw new LakeError("refused", `The property ${reserved} is read-only: only Samsa can change it.`);
}

function readOnly(): LakeError {
  return new LakeError(
    "refused",
    "This catalog does not create, rename or drop tables. Create a table from a topic: samsa topics create NAME --table.",
  );
}

function loaded({ url, metadata }: TableVersion): CatalogResponse {
  // Settings for S3 in `config` would make DuckDB forget its own keys.
  return json({ "metadata-location": url, metadata, config: {} });
}

/** No time is later than `latestMs` afterwards, and the order stays the same. */
function datedBack(version: TableVersion, latestMs: number): TableVersion {
  const { metadata } = version;
  const dated = <Entry extends { readonly "timestamp-ms": number }>(entries: readonly Entry[]): readonly Entry[] =>
    entries.map((entry, index) => ({
      ...entry,
      "timestamp-ms": Math.min(entry["timestamp-ms"], latestMs - (entries.length - index)),
    }));
  const times = {
    "last-updated-ms": Math.min(metadata["last-updated-ms"], latestMs),
    snapshots: dated(metadata.snapshots),
    "snapshot-log": dated(metadata["snapshot-log"]),
    "metadata-log": dated(metadata["metadata-log"]),
  };
  return { ...version, metadata: { ...metadata, ...times } };
}

function withReferencedSnapshots(version: TableVersion): TableVersion {
  const { metadata } = version;
  const referenced = new Set(Object.values(metadata.refs).map((reference) => String(reference["snapshot-id"])));
  const snapshots = metadata.snapshots.filter((snapshot) => referenced.has(String(snapshot["snapshot-id"])));
  return { ...version, metadata: { ...metadata, snapshots } };
}

/** The requests that the specification lets a catalog refuse with 406. */
function isUnsupported(path: readonly string[]): boolean {
  return /^(?:namespaces(?:\/[^/]+\/properties)?|tables\/rename)$/.test(path.join("/"));
}

function failure(status: number, type: string, message: string): CatalogResponse {
  return { status, body: JSON.stringify({ error: { message, type, code: status } }) };
}

function json(value: object): CatalogResponse {
  return { status: 200, body: printJson(value) };
}
