/** A map of hosts, the connections between them, and the beetles that carry messages. */
import type { MessageSnapshot, SimulationFrame } from "../../../engine/index.ts";
import { createElement } from "../element.ts";
import { areAnimationsOff } from "../motion.ts";
import { createSvgElement, drawBeetle } from "./beetle.ts";

export interface HostPosition {
  readonly name: string;
  /** In percent of the map's width and height. */
  readonly x: number;
  readonly y: number;
  /** Where messages arrive and leave, also in percent of the width; `x` by default. */
  readonly gate?: number;
  /** Shown below the name. */
  readonly content?: HTMLElement;
}

export interface HostDiagramOptions {
  /** By the names of the hosts in the engine. */
  readonly hosts: Readonly<Record<string, HostPosition>>;
  readonly ways: readonly (readonly [from: string, to: string])[];
  /** Labels for messages without records, by Kafka's name of the request. */
  readonly words?: Readonly<Record<string, string>>;
}

export class HostDiagram {
  readonly element = createElement("div", { className: "hosts" });
  readonly #positions: Readonly<Record<string, HostPosition>>;
  readonly #words: Readonly<Record<string, string>>;
  readonly #hosts = new Map<string, HTMLElement>();
  readonly #cuts = new Set<string>();
  readonly #carriers = new Map<number, HTMLElement>();

  constructor({ hosts, ways, words = {} }: HostDiagramOptions) {
    this.#positions = hosts;
    this.#words = words;
    this.element.append(drawWays(hosts, ways));
    for (const [host, position] of Object.entries(hosts)) {
      const { name, content } = position;
      const made = createElement("div", { className: "host" }, createElement("span", { className: "host-name" }, name));
      if (content !== undefined) made.append(content);
      put(made, position);
      this.#hosts.set(host, made);
      this.element.append(made);
    }
  }

  show({ messages }: SimulationFrame<unknown>, nowMs: number): void {
    const drawn = messages.filter(({ from, to }) => from !== to && from in this.#positions && to in this.#positions);
    const ids = new Set(drawn.map(({ id }) => id));
    for (const [id, carrier] of this.#carriers) {
      if (ids.has(id)) continue;
      carrier.remove();
      this.#carriers.delete(id);
    }
    for (const message of drawn) this.#move(message, nowMs);
  }

  /** Adds or removes a class of a host, such as `down`. */
  mark(host: string, className: string, isSet: boolean): void {
    this.#hosts.get(host)?.classList.toggle(className, isSet);
  }

  /** Messages on a cut connection stop halfway. */
  cut(from: string, to: string, isCut: boolean): void {
    if (isCut) this.#cuts.add(`${from} ${to}`);
    else this.#cuts.delete(`${from} ${to}`);
  }

  #move(message: MessageSnapshot, nowMs: number): void {
    const [from, to] = [this.#positions[message.from], this.#positions[message.to]];
    if (from === undefined || to === undefined) return;
    const carrier = this.#carriers.get(message.id) ?? this.#send(message, gateOf(to) < gateOf(from));
    carrier.classList.toggle("held", message.isHeld);
    const part = areAnimationsOff() ? 0.5 : (nowMs - message.sentMs) / Math.max(1, message.arrivesMs - message.sentMs);
    const isStopped = message.isHeld || this.#cuts.has(`${message.from} ${message.to}`);
    const way = Math.min(isStopped ? 0.5 : 1, Math.max(0, part));
    const [start, end] = [gateOf(from), gateOf(to)];
    put(carrier, { x: start + (end - start) * way, y: from.y + (to.y - from.y) * way });
  }

  #send(message: MessageSnapshot, isLeftwards: boolean): HTMLElement {
    const load = createElement("span", { className: "load" }, this.#loadOf(message));
    const carrier = createElement("div", { className: "carrier", ariaHidden: "true" }, load, drawBeetle());
    carrier.classList.toggle("leftwards", isLeftwards);
    carrier.classList.toggle("answer", !message.isRequest);
    this.#carriers.set(message.id, carrier);
    this.element.append(carrier);
    return carrier;
  }

  /** The label of the leaf that the beetle carries. */
  #loadOf({ values, api, isRequest }: MessageSnapshot): string {
    const [first] = values;
    if (first !== undefined) return values.length === 1 ? first : `${first} +${values.length - 1}`;
    return isRequest ? (this.#words[api] ?? api) : "✓";
  }
}

function drawWays(hosts: HostDiagramOptions["hosts"], ways: HostDiagramOptions["ways"]): SVGElement {
  const drawing = createSvgElement("svg", {
    viewBox: "0 0 100 100",
    preserveAspectRatio: "none",
    "aria-hidden": "true",
  });
  drawing.classList.add("ways");
  const draw = (x1: number, y1: number, x2: number, y2: number): void =>
    drawing.append(
      createSvgElement("line", {
        x1: `${x1}`,
        y1: `${y1}`,
        x2: `${x2}`,
        y2: `${y2}`,
        "vector-effect": "non-scaling-stroke",
      }),
    );
  for (const [from, to] of ways) {
    const [start, end] = [hosts[from], hosts[to]];
    if (start !== undefined && end !== undefined) draw(gateOf(start), start.y, gateOf(end), end.y);
  }
  for (const { gate, x, y } of Object.values(hosts)) if (gate !== undefined) draw(gate, y, x, y);
  return drawing;
}

const gateOf = ({ x, gate = x }: HostPosition): number => gate;

function put(made: HTMLElement, { x, y }: Pick<HostPosition, "x" | "y">): void {
  made.style.left = `${x}%`;
  made.style.top = `${y}%`;
}
