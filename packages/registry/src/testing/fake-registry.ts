/**
 * A minimal registry for tests, with HTTP over the network of any `World`. It stores schemas by subject without checks,
 * and counts its requests.
 */
import type { Connection, Listener, World } from "@samsa/env";
import type { SchemaReference, SchemaType } from "../schemas/index.ts";

interface Version {
  readonly id: number;
  readonly guid: string;
  readonly subject: string;
  readonly version: number;
  readonly schema: string;
  readonly schemaType?: SchemaType;
  readonly references?: readonly SchemaReference[];
}

export interface FakeRegistryRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: ReadonlyMap<string, string>;
  readonly body: string;
}

type FakeResponse = readonly [status: number, body: unknown];

export class FakeRegistry {
  readonly versions: Version[] = [];
  readonly requests: FakeRegistryRequest[] = [];
  /** If it returns a response, this replaces the registry's own. */
  intercept: (request: FakeRegistryRequest) => FakeResponse | undefined = () => undefined;
  /** How many connections were accepted. */
  connectionCount = 0;
  readonly #connections = new Set<Connection>();
  #listener: Listener | undefined;

  async listen(world: World, port = 0): Promise<number> {
    this.#listener = await world.network.listen({ host: "127.0.0.1", port }, () => this.#serve());
    return this.#listener.port;
  }

  async close(): Promise<void> {
    for (const connection of this.#connections) connection.destroy();
    await this.#listener?.close();
  }

  add(subject: string, schema: string, more: Partial<Version> = {}): number {
    const known = this.versions.find((each) => each.schema === schema);
    const id = more.id ?? known?.id ?? this.versions.reduce((max, each) => Math.max(max, each.id), 0) + 1;
    const version = this.versions.filter((each) => each.subject === subject).length + 1;
    if (known?.subject !== subject) this.versions.push({ ...more, id, guid: guidOf(id), subject, version, schema });
    return id;
  }

  #serve() {
    const buffer = Buffer.alloc(64 * 1024);
    let bytes = Buffer.alloc(0);
    let peer: Connection | undefined;
    return {
      opened: (connection: Connection) => {
        peer = connection;
        this.connectionCount++;
        this.#connections.add(connection);
      },
      buffer: () => buffer,
      received: (length: number) => {
        bytes = Buffer.concat([bytes, buffer.subarray(0, length)]);
        const request = requestIn(bytes);
        if (request === undefined) return;
        bytes = Buffer.alloc(0);
        this.requests.push(request);
        const [status, body] = this.intercept(request) ?? this.#respond(request);
        const text = typeof body === "string" ? body : JSON.stringify(body);
        const head = `HTTP/1.1 ${status} x\r\ncontent-length: ${Buffer.byteLength(text)}\r\n\r\n`;
        peer?.write([Buffer.from(head + text)]);
      },
      closed: () => {},
    };
  }

  #respond({ method, path, body }: FakeRegistryRequest): FakeResponse {
    const parts = path.replace(/\?.*/, "").split("/").slice(1).map(decodeURIComponent);
    const [kind, name = "", , which] = parts;
    const prefix = new URL(path, "http://registry").searchParams.get("subjectPrefix");
    if (prefix !== null) return [200, this.versions.filter(({ subject }) => subject.startsWith(prefix))];
    if (kind === "schemas") {
      const found = this.versions.find(
        ({ id, guid }) => String(id) === which || guid === which || String(id) === parts[2] || guid === parts[2],
      );
      return found === undefined ? [404, { error_code: 40403, message: "Schema not found" }] : [200, found];
    }
    const versions = this.versions.filter(({ subject }) => subject === name);
    if (method === "POST") {
      const { schema, schemaType, references } = JSON.parse(body);
      const known = versions.find((each) => each.schema === schema);
      if (parts.length === 2 && known === undefined) return [404, { error_code: 40403, message: "Schema not found" }];
      const id = this.add(name, schema, { ...(schemaType === undefined ? {} : { schemaType }), references });
      return [200, { id }];
    }
    if (which === undefined) return [200, versions.map(({ version }) => version)];
    const found = which === "latest" ? versions.at(-1) : versions.find(({ version }) => String(version) === which);
    return found === undefined ? [404, { error_code: 40402, message: `Version ${which} not found.` }] : [200, found];
  }
}

function guidOf(id: number): string {
  return `00000000-0000-4000-8000-${String(id).padStart(12, "0")}`;
}

function requestIn(bytes: Buffer): FakeRegistryRequest | undefined {
  const end = bytes.indexOf("\r\n\r\n");
  if (end === -1) return undefined;
  const [first = "", ...lines] = bytes.toString("latin1", 0, end).split("\r\n");
  const headers = new Map(lines.map((line) => [line.split(": ")[0] ?? "", line.split(": ")[1] ?? ""]));
  const length = Number(headers.get("content-length") ?? 0);
  if (bytes.length < end + 4 + length) return undefined;
  const [method = "", path = ""] = first.split(" ");
  return { method, path, headers, body: bytes.toString("utf8", end + 4, end + 4 + length) };
}
