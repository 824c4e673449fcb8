/**
 * The core of a simulation: virtual time, the event queue, the random number generator, the trace, and the fault
 * counts.
 *
 * Invariants: events run in the order of their time, then of scheduling; time never decreases; cancelled events and
 * those of ended processes do not run; those of a frozen process wait until it is thawed; the trace contains the time,
 * host, kind and generator state of every event.
 */
import assert from "node:assert";
import type { CostCounter } from "./costs.ts";
import { type FaultCounts, type FaultKind, zeroFaultCounts } from "./faults.ts";
import type { SeededPrng } from "./prng.ts";
import { EventTraceHash } from "./trace.ts";

/** One run of a host's process, from its start until it is killed or crashes. */
export interface HostProcess {
  readonly host: string;
  alive: boolean;
  /** Shared by all processes of the host. */
  readonly counter: CostCounter;
}

export interface ScheduledEvent {
  readonly atUs: number;
  cancel(): void;
}

class Event implements ScheduledEvent {
  atUs: number;
  sequence: number;
  readonly process: HostProcess;
  readonly kind: string;
  readonly run: () => void;
  cancelled = false;

  constructor(atUs: number, sequence: number, process: HostProcess, kind: string, run: () => void) {
    this.atUs = atUs;
    this.sequence = sequence;
    this.process = process;
    this.kind = kind;
    this.run = run;
  }

  cancel(): void {
    this.cancelled = true;
  }

  get isDead(): boolean {
    return this.cancelled || !this.process.alive;
  }

  isBefore(other: Event): boolean {
    return this.atUs !== other.atUs ? this.atUs < other.atUs : this.sequence < other.sequence;
  }
}

const compactionEventsMin = 1024;

export class SimulationTimeline {
  readonly prng: SeededPrng;
  readonly trace = new EventTraceHash();
  readonly faults: FaultCounts = zeroFaultCounts();
  nowUs = 0;
  #scheduled = 0;
  /** A binary heap. */
  #events: Event[] = [];
  #compactAtLength = compactionEventsMin;
  /** Frozen processes with the events that have become due since. */
  readonly #frozen = new Map<HostProcess, Event[]>();

  constructor(prng: SeededPrng) {
    this.prng = prng;
  }

  count(kind: FaultKind): void {
    this.faults[kind]++;
    this.trace.text(kind);
  }

  /**
   * Calls `run` after `delayUs`, after everything already scheduled for that time, unless the process has ended by
   * then.
   */
  schedule(process: HostProcess, kind: string, delayUs: number, run: () => void): ScheduledEvent {
    assert(delayUs >= 0, "an event cannot be scheduled in the past");
    const event = new Event(this.nowUs + Math.ceil(delayUs), this.#scheduled++, process, kind, run);
    this.#add(event);
    return event;
  }

  /** Suspends the process, which does not notice. */
  freeze(process: HostProcess): void {
    if (!this.#frozen.has(process)) this.#frozen.set(process, []);
  }

  /** Runs all events that became due meanwhile, in order. */
  thaw(process: HostProcess): void {
    const due = this.#frozen.get(process) ?? [];
    this.#frozen.delete(process);
    for (const event of due) {
      event.atUs = Math.max(event.atUs, this.nowUs);
      event.sequence = this.#scheduled++;
      this.#add(event);
    }
  }

  isFrozen(process: HostProcess): boolean {
    return this.#frozen.has(process);
  }

  /** The number of queued events, including some that will not run. */
  get length(): number {
    return this.#events.length;
  }

  /** The time of the next event; undefined if there is none. */
  get nextUs(): number | undefined {
    this.#skipCancelled();
    return this.#events[0]?.atUs;
  }

  /** Runs the next event. Returns false if there is none. */
  takeNext(): boolean {
    this.#skipCancelled();
    const event = this.#removeFirst();
    if (event === undefined) return false;
    assert(event.atUs >= this.nowUs);
    this.nowUs = event.atUs;
    this.trace.number(event.atUs);
    this.trace.text(event.process.host);
    this.trace.text(event.kind);
    this.trace.number(this.prng.state);
    event.run();
    return true;
  }

  /** Advances the time without an event. */
  advanceTo(timeUs: number): void {
    assert(timeUs >= this.nowUs && (this.nextUs ?? Number.POSITIVE_INFINITY) >= timeUs);
    this.nowUs = timeUs;
  }

  /** Skips events that must not run: those of ended processes are dropped, those of frozen ones are kept. */
  #skipCancelled(): void {
    for (let [first] = this.#events; first !== undefined; [first] = this.#events) {
      const due = this.#frozen.get(first.process);
      if (!first.isDead && due === undefined) return;
      this.#removeFirst();
      if (!first.isDead) due?.push(first);
    }
  }

  #add(event: Event): void {
    if (this.#events.length >= this.#compactAtLength) this.#compact();
    this.#events.push(event);
    this.#rise(this.#events.length - 1);
  }

  #removeFirst(): Event | undefined {
    const first = this.#events[0];
    const last = this.#events.pop();
    if (first !== last && last !== undefined) {
      this.#events[0] = last;
      this.#sink(0);
    }
    return first;
  }

  /** Removes cancelled events. Most timers are cancelled long before they are due and would accumulate. */
  #compact(): void {
    this.#events = this.#events.filter((event) => !event.isDead);
    for (let index = (this.#events.length >> 1) - 1; index >= 0; index--) this.#sink(index);
    this.#compactAtLength = Math.max(compactionEventsMin, this.#events.length * 2);
  }

  #rise(from: number): void {
    let index = from;
    while (index > 0) {
      const parent = (index - 1) >> 1;
      if (!this.#swapIfBefore(index, parent)) return;
      index = parent;
    }
  }

  #sink(from: number): void {
    let index = from;
    for (;;) {
      const left = 2 * index + 1;
      const right = left + 1;
      const [leftEvent, rightEvent] = [this.#events[left], this.#events[right]];
      if (leftEvent === undefined) return;
      const child = rightEvent?.isBefore(leftEvent) ? right : left;
      if (!this.#swapIfBefore(child, index)) return;
      index = child;
    }
  }

  #swapIfBefore(lower: number, upper: number): boolean {
    const [low, up] = [this.#events[lower], this.#events[upper]];
    if (low === undefined || up === undefined || !low.isBefore(up)) return false;
    this.#events[upper] = low;
    this.#events[lower] = up;
    return true;
  }
}
