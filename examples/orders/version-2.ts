/** The second version limits the items of an order, and reports the revenue. Both include all earlier events. */
import type { Decider } from "samsa/streams";
import { type Command, type Event, type Order, order, ordered, refusal } from "./order.ts";
import { serve } from "./service.ts";

const itemsMax = 3;

const limited: Decider<Command, Event, Order & { readonly items: number }> = {
  initial: () => ({ ...order.initial(), items: 0 }),
  decide(command, state) {
    if (command.type === "add" && state.items >= itemsMax) throw refusal("FULL", `the order has ${state.items} items`);
    return order.decide(command, state);
  },
  evolve: (state, event) => ({ ...order.evolve(state, event), items: state.items + (event.type === "added" ? 1 : 0) }),
};

const revenue = {
  by: (event: Event) => (event.type === "placed" ? "cents" : null),
  initial: () => 0,
  evolve: (sum: number, event: Event) => sum + event.cents,
};

await serve({ version: 2, order: limited, projections: { ordered, revenue } });
