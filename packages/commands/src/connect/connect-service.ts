/** A client for the REST API of Connect workers, Samsa's or Kafka's. */
import type { WorkerErrorReason } from "@samsa/health/verification";
import type { ConnectorStateInfo } from "@samsa/sql/entities";
import { parseRoundedJson } from "@samsa/values";
import type { Command } from "commander";
import { commandLinePrefix } from "../calling/invocation.ts";
import { StartError } from "../calling/start-error.ts";
import { type ServerAccess, sendServerRequest, serverUrl } from "../sql-prompt/server-request.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** Only Samsa's workers have it. */
export interface ConnectorProgress {
  readonly records: number;
  readonly skipped: number;
  readonly behind_records: number | null;
  readonly behind_bytes: number | null;
  readonly behind_ms: number | null;
  readonly newest_change_ms: number | null;
  /** While a database source reads the rows of tables. */
  readonly snapshot?: SnapshotProgress;
  /** Of a running PostgreSQL source. It changes with each migration, and sometimes without one. */
  readonly catalog_version?: string;
}

export interface SnapshotProgress {
  readonly tables: number;
  readonly tables_done: number;
  readonly rows: number;
  readonly estimated_rows: number | null;
  readonly left_ms: number | null;
}

export interface ListedConnector {
  readonly status: ConnectorStateInfo;
  readonly progress?: ConnectorProgress;
  readonly complete_ms?: number | null;
}

export interface PluginSetting {
  readonly name: string;
  readonly type: string;
  readonly required: boolean;
  readonly default_value: string | null;
  readonly importance: string;
  readonly documentation: string;
}

export type ConnectorConfig = Readonly<Record<string, string>>;

export const connectorPath = (name: string): string => `/connectors/${encodeURIComponent(name)}`;

/** Where a worker describes the settings of a connector. */
export function pluginConfigPath(connector: string): string {
  return `/connector-plugins/${encodeURIComponent(connector)}/config`;
}

/** The worker has responded with an error. */
export class WorkerResponseError extends StartError {
  readonly status: number;
  readonly reason: WorkerErrorReason | undefined;

  constructor(status: number, message: string, reason?: WorkerErrorReason) {
    super(message);
    this.status = status;
    this.reason = reason;
  }
}

const responseMsMax = 60_000;

export class ConnectRestClient {
  readonly #url: URL;
  readonly #access: ServerAccess;
  readonly #headers: Readonly<Record<string, string>>;

  /** Throws `StartError` if the address is invalid. */
  constructor(address: string, access: ServerAccess = {}, headers: Readonly<Record<string, string>> = {}) {
    const url = serverUrl(address);
    if (url === null)
      throw new StartError(`${address} is not a valid Connect worker URL; expected one such as http://localhost:8083.`);
    this.#url = url;
    this.#access = access;
    this.#headers = headers;
  }

  /** The worker's URL without credentials. */
  get address(): string {
    return this.#url.origin;
  }

  /**
   * Rejects with `WorkerResponseError`, or with `StartError` if the worker cannot be reached. Returns undefined for a
   * response without a body.
   */
  async request<ResponseBody>(method: string, path: string, body?: unknown): Promise<ResponseBody> {
    const request = {
      method,
      responseMsMax,
      headers: this.#headers,
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    };
    const response = await sendServerRequest(new URL(path, this.#url), this.#access, request).catch(
      (error: NodeJS.ErrnoException) => {
        const hint =
          error.code === "ECONNREFUSED"
            ? ` ${commandLinePrefix()} start --connect starts one with a node, and ${commandLinePrefix()} connect worker for any cluster.`
            : "";
        throw new StartError(`No Connect worker responds at ${this.address}: ${error.message || error.code}.${hint}`);
      },
    );
    const { status, body: responseBody } = response;
    const json: unknown = jsonIn(responseBody);
    if (status < 300) return json as ResponseBody;
    const { message = responseBody.slice(0, 1000), reason } = (json ?? {}) as Partial<WorkerResponseError>;
    const hint = status === 401 ? " Use --user NAME to log in." : "";
    // Kafka Connect's message refers to an endpoint that lists the same errors.
    const text = message.replace(/\nYou can also find the above list of errors at the endpoint.*$/s, "");
    throw new WorkerResponseError(
      status,
      `${text || `The Connect worker responded with status ${status}.`}${hint}`,
      reason,
    );
  }
}

function jsonIn(responseBody: string): unknown {
  try {
    return responseBody === "" ? undefined : parseRoundedJson(responseBody);
  } catch {
    return undefined;
  }
}

/** Returns a sentence for all that stays in the other system. Kafka's workers ignore the parameters, and tell nothing. */
export async function removeConnector(
  service: ConnectRestClient,
  name: string,
  keptSlot: string | undefined,
): Promise<readonly string[]> {
  const query = new URLSearchParams({ expand: "warnings", ...(keptSlot !== undefined && { keep_slot: keptSlot }) });
  const response = await service.request<{ readonly warnings?: readonly string[] } | undefined>(
    "DELETE",
    `${connectorPath(name)}?${query}`,
  );
  return response?.warnings ?? [];
}

/** Finds the worker that the options of a command name. */
export type WorkerOpener = (
  called: Command,
  terminal: Terminal,
) => Promise<AsyncDisposable & { readonly options: { readonly json?: true }; readonly service: ConnectRestClient }>;
