/** The requests and responses in transit between the hosts, decoded from the bytes in the simulated network. */
import { simulatedClientPort, simulatedControllerPort } from "@samsa/broker/simulated";
import type { ConnectionDirection, NetworkObserver, PipeEvent } from "@samsa/env/simulated";
import { apis } from "@samsa/protocol";
import { apiDisplayName } from "./api-display-name.ts";
import { recordValuesInFrame } from "./carried-values.ts";
import type { MessageSnapshot } from "./frame.ts";

const lengthBytes = 4;

interface ApiCall {
  readonly api: string;
  readonly version: number;
}

type Content = Pick<MessageSnapshot, "id" | "from" | "to" | "api" | "isRequest" | "values">;

export class MessagesInFlight implements NetworkObserver {
  readonly #nowMs: () => number;
  /** The incomplete frame of each direction of a connection. */
  readonly #begun = new Map<string, Buffer>();
  /** Requests without a response, by client address and correlation id. */
  readonly #requests = new Map<string, ApiCall>();
  readonly #messages = new Map<PipeEvent, readonly MessageSnapshot[]>();
  #count = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  get all(): MessageSnapshot[] {
    return [...this.#messages.values()].flat();
  }

  sent(item: PipeEvent, way: ConnectionDirection, arrivesMs: number): void {
    if (item.kind !== "data") return;
    const contents: readonly Content[] = this.#messages.get(item) ?? this.#read(item.bytes, way);
    const times = { sentMs: this.#nowMs(), arrivesMs, isHeld: false };
    if (contents.length > 0)
      this.#messages.set(
        item,
        contents.map((content) => ({ ...content, ...times })),
      );
  }

  held(item: PipeEvent): void {
    const messages = this.#messages.get(item) ?? [];
    this.#messages.set(
      item,
      messages.map((message) => ({ ...message, isHeld: true })),
    );
  }

  over(item: PipeEvent): void {
    this.#messages.delete(item);
  }

  /** Returns the messages that are complete with these bytes. */
  #read(bytes: Buffer, way: ConnectionDirection): Content[] {
    const direction = `${way.from}:${way.fromPort} ${way.to}:${way.toPort}`;
    let left = Buffer.concat([this.#begun.get(direction) ?? Buffer.alloc(0), bytes]);
    const contents: Content[] = [];
    while (left.length >= lengthBytes) {
      const end = lengthBytes + left.readInt32BE();
      if (left.length < end) break;
      const content = this.#readFrame(left.subarray(lengthBytes, end), way);
      if (content !== undefined) contents.push(content);
      left = left.subarray(end);
    }
    this.#begun.set(direction, left);
    return contents;
  }

  #readFrame(frame: Buffer, way: ConnectionDirection): Content | undefined {
    const isRequest = way.toPort === simulatedClientPort || way.toPort === simulatedControllerPort;
    const call = isRequest ? this.#request(frame, way) : this.#response(frame, way);
    if (call === undefined) return undefined;
    const isOfClients = way.toPort === simulatedClientPort || way.fromPort === simulatedClientPort;
    const values = isOfClients ? recordValuesInFrame(frame, { ...call, isRequest }) : [];
    return { id: ++this.#count, from: way.from, to: way.to, api: call.api, isRequest, values };
  }

  #request(frame: Buffer, way: ConnectionDirection): ApiCall | undefined {
    const facts = apis.find(({ key }) => key === frame.readInt16BE());
    if (facts === undefined) return undefined;
    const call = { api: apiDisplayName(facts.name), version: frame.readInt16BE(2) };
    this.#requests.set(`${way.from}:${way.fromPort} ${frame.readInt32BE(4)}`, call);
    return call;
  }

  #response(frame: Buffer, way: ConnectionDirection): ApiCall | undefined {
    const request = `${way.to}:${way.toPort} ${frame.readInt32BE()}`;
    const call = this.#requests.get(request);
    this.#requests.delete(request);
    return call;
  }
}
