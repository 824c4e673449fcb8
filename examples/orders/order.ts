/** The rules of an order. They are plain functions, which need no broker. */
import type { Decider } from "samsa/streams";

interface Item {
  readonly product: string;
  readonly cents: number;
}

export type Command = ({ readonly type: "add" } & Item) | { readonly type: "place" };
export type Event = ({ readonly type: "added" } & Item) | { readonly type: "placed"; readonly cents: number };

export interface Order {
  readonly cents: number;
  readonly isPlaced: boolean;
}

export function refusal(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}

export const order: Decider<Command, Event, Order> = {
  initial: () => ({ cents: 0, isPlaced: false }),
  decide(command, { cents, isPlaced }) {
    if (isPlaced) throw refusal("PLACED", "the order is already placed");
    return [command.type === "add" ? { ...command, type: "added" } : { type: "placed", cents }];
  },
  evolve: (state, event) =>
    event.type === "added" ? { ...state, cents: state.cents + event.cents } : { ...state, isPlaced: true },
};

/** A projection: how often each product was ordered. */
export const ordered = {
  by: (event: Event) => (event.type === "added" ? event.product : null),
  initial: () => 0,
  evolve: (count: number) => count + 1,
};
