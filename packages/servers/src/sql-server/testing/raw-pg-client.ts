/** A client of the PostgreSQL port that sends any bytes. It shares no code with the port. */
import { once } from "node:events";
import { connect, type Socket } from "node:net";

type Field = string | number | Buffer;

/** A string ends with a zero, and a number has 32 bits. */
function bytesOf(field: Field): Buffer {
  if (typeof field === "number") return Buffer.of(field >> 24, field >> 16, field >> 8, field);
  return typeof field === "string" ? Buffer.from(`${field}\0`) : field;
}

export function message(type: string, ...fields: Field[]): Buffer {
  const body = Buffer.concat(fields.map(bytesOf));
  return Buffer.concat([Buffer.from(type), bytesOf(body.length + 4), body]);
}

const int16s = (...values: number[]): Buffer => Buffer.from(values.flatMap((value) => [value >> 8, value]));

export const startup = (...parameters: string[]): Buffer => message("", 3 << 16, ...parameters, "");
export const query = (text: string): Buffer => message("Q", text);
export const parse = (name: string, text: string): Buffer => message("P", name, text, int16s(0));
export const execute = (portal = "", rowsMax = 0): Buffer => message("E", portal, rowsMax);
export const sync: Buffer = message("S");

/** A Buffer is sent in the binary format. */
export function bind(portal: string, statement: string, ...values: (string | Buffer)[]): Buffer {
  const formats = int16s(values.length, ...values.map((value) => Number(typeof value !== "string")));
  const sized = values.flatMap((value) => [Buffer.byteLength(value), Buffer.from(value)]);
  return message("B", portal, statement, formats, int16s(values.length), ...sized, int16s(0));
}

export class RawPgClient implements Disposable {
  readonly socket: Socket;
  /** What a request to cancel needs. */
  key: Buffer = Buffer.alloc(0);
  /** The bodies of CopyData, and the messages of errors and notices, since the last `send`. */
  copyData: Buffer[] = [];
  reports: string[] = [];
  readonly #chunks: AsyncIterator<Buffer>;
  #unread: Buffer = Buffer.alloc(0);

  constructor(port: number) {
    this.socket = connect({ host: "127.0.0.1", port, noDelay: true });
    this.#chunks = this.socket[Symbol.asyncIterator]();
  }

  static async open(port: number, ...parameters: string[]): Promise<RawPgClient> {
    const client = new RawPgClient(port);
    await once(client.socket, "connect");
    await client.send(startup("user", "test", ...parameters));
    return client;
  }

  /** Returns the responses up to ReadyForQuery or the end, such as `T D:7 C:SELECT 1 Z:I`. A row shows one value. */
  async send(...messages: Buffer[]): Promise<string> {
    if (messages.length > 0) this.socket.write(Buffer.concat(messages));
    [this.copyData, this.reports] = [[], []];
    const responses: string[] = [];
    while (!/^(?:Z|end)/.test(responses.at(-1) ?? "")) responses.push(await this.#next());
    return responses.filter((each) => each !== "S").join(" ");
  }

  async #next(): Promise<string> {
    while (this.#unread.length < 5 || this.#unread.length <= this.#unread.readUInt32BE(1)) {
      const { done, value } = await this.#chunks.next();
      if (done) return "end";
      this.#unread = Buffer.concat([this.#unread, value]);
    }
    const [type, body] = [
      this.#unread.toString("latin1", 0, 1),
      this.#unread.subarray(5, 1 + this.#unread.readUInt32BE(1)),
    ];
    this.#unread = this.#unread.subarray(5 + body.length);
    if (type === "K") this.key = body;
    if (type === "D") return `D:${body.subarray(6, 6 + body.readInt32BE(2))}`;
    if (type === "d") this.copyData.push(body);
    if (type === "E" || type === "N") this.reports.push(/\0M([^\0]*)/.exec(String(body))?.[1] ?? "");
    if (type === "E") return `E:${/\0C(\w+)/.exec(String(body))?.[1]}`;
    return type === "C" || type === "Z" ? `${type}:${String(body).replace("\0", "")}` : type;
  }

  [Symbol.dispose](): void {
    this.socket.destroy();
  }
}
