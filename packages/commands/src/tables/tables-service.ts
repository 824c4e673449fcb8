/** A client for the server of a node's tables, which has Iceberg's catalog and the state of the tables. */
import { StartError } from "../calling/start-error.ts";
import { type ServerAccess, sendServerRequest, serverUrl } from "../sql-prompt/server-request.ts";

/** As the server describes a table. */
export interface IcebergTableStatus {
  readonly name: string;
  readonly topic: string;
  readonly topicId: string;
  readonly location: string;
  /** Null before the topic has its table. */
  readonly uuid: string | null;
  /** Whether it has only the latest row of each key. */
  readonly isLatest: boolean;
  /** The text of `--columns`, as far as the server knows. */
  readonly listedColumns?: string;
  /** Whether a new table would have other column types. */
  readonly hasOutdatedColumns?: boolean;
  readonly columns: readonly { readonly name: string; readonly type: string }[];
  readonly rows: number;
  readonly files: number;
  readonly bytes: number;
  readonly unfitRows: number;
  readonly lag: number | null;
  readonly warnings: readonly string[];
  readonly problem: string | null;
  /** Whether the problem remains until somebody changes something. */
  readonly isRefused: boolean;
}

const defaultTablesUrl = "http://localhost:8181";
const responseMsMax = 30_000;

/** Nobody listens at the address. */
export class CatalogUnreachableError extends StartError {}

/** The server has refused the request. */
export class CatalogResponseError extends StartError {
  /** The HTTP status. */
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export class TablesRestClient {
  readonly #url: URL;
  readonly #access: ServerAccess;

  /** Throws `StartError` if the address is invalid. */
  constructor(address: string, access: ServerAccess = {}) {
    const url = serverUrl(address);
    if (url === null)
      throw new StartError(`${address} is not a valid catalog URL; expected one such as ${defaultTablesUrl}.`);
    this.#url = url;
    this.#access = access;
  }

  /** Without credentials. */
  get address(): string {
    return this.#url.origin;
  }

  list(): Promise<readonly IcebergTableStatus[]> {
    return this.#request("GET", "/samsa/tables");
  }

  /** Returns null if the topic is no table. */
  read(topic: string): Promise<IcebergTableStatus | null> {
    return this.#request("GET", `/samsa/topics/${encodeURIComponent(topic)}`);
  }

  /**
   * Empties the table of the topic, which then gets all records that the topic still has. With `upgrade`, a table of an
   * earlier release gets the column types of a new one.
   */
  rebuild(topic: string, { upgrade = false } = {}): Promise<IcebergTableStatus> {
    return this.#request("POST", `/samsa/topics/${encodeURIComponent(topic)}/rebuild${upgrade ? "?upgrade=true" : ""}`);
  }

  /** Makes the table commit what its topic has, for a few seconds at most. Returns the next offset of each partition. */
  async commit(name: string): Promise<ReadonlyMap<number, number>> {
    const path = `/samsa/tables/${encodeURIComponent(name)}/comparison/state`;
    return new Map((await this.#request<{ offsets: [number, number][] }>("POST", path, {})).offsets);
  }

  /** Rejects with `StartError`. */
  async #request<Result>(method: string, path: string, content?: object): Promise<Result> {
    const request = { method, responseMsMax, ...(content && { body: JSON.stringify(content) }) };
    const { status, body } = await sendServerRequest(new URL(path, this.#url), this.#access, request).catch(
      (error: NodeJS.ErrnoException) => {
        throw new CatalogUnreachableError(
          `No Iceberg catalog responds at ${this.address}: ${error.message || error.code}.`,
        );
      },
    );
    if (status === 200) return JSON.parse(body) as Result;
    const hint = status === 401 ? " Use --user NAME to log in." : "";
    throw new CatalogResponseError(status, `${messageIn(body)}${hint}`);
  }
}

function messageIn(responseBody: string): string {
  try {
    const { error } = JSON.parse(responseBody) as { readonly error: { readonly message: string } };
    return error.message;
  } catch {
    return responseBody.slice(0, 1000);
  }
}
