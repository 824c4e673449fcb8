/**
 * Lets equal subplans with state, such as two scans of a table, share their operators within one task. Equal subplans
 * are called *twins*, and all twins have the same *origin*. A flow is the dataflow nodes of a subplan.
 *
 * Twins can need different columns, and the shared nodes must have them all. So the plan is built twice: the first pass
 * collects the columns, `forgetNodes` drops its nodes, and the second pass builds each shared flow once.
 */
import { followsClock } from "../../language/postgresql/relations/facts.ts";
import type { Relation } from "../../language/postgresql/relations/relation.ts";
import { type Column, distinctColumns } from "../../language/postgresql/relations/scalar.ts";
import type { Twins } from "../../language/postgresql/relations/twins.ts";
import { type Demand, Flow } from "./flow.ts";

interface SharedFlow {
  /** The positions of the needed columns in each twin. */
  readonly positions: Set<number>;
  built?: { readonly flow: Flow; readonly relation: Relation } | undefined;
}

export class SharedFlows {
  readonly #twins: Twins;
  /** The flows by origin, and then by the time columns that they rely on, because these decide which rows are late. */
  readonly #flows = new Map<object, Map<string, SharedFlow>>();

  constructor(twins: Twins) {
    this.#twins = twins;
  }

  /** Ends the first pass: forgets the nodes, and keeps the positions of the needed columns. */
  forgetNodes(): void {
    for (const byTimes of this.#flows.values()) for (const shared of byTimes.values()) shared.built = undefined;
  }

  flowOf(relation: Relation, demand: Demand, build: (demand: Demand) => Flow): Flow {
    if (!hasState(relation)) return build(demand);
    const positionOf = (column: Column): number => relation.columns.indexOf(column);
    const shared = this.#entryOf(this.#twins.originOf(relation), demand.times.map(positionOf).sort().join());
    const { positions } = shared;
    const known = positions.size;
    for (const column of demand.columns) positions.add(positionOf(column));
    if (shared.built === undefined || positions.size > known) {
      const needed = relation.columns.filter((_, index) => positions.has(index));
      shared.built = { relation, flow: build({ ...demand, columns: distinctColumns(demand.columns, needed) }) };
      if (positions.size === demand.columns.length) return shared.built.flow;
    }
    const { flow, relation: twin } = shared.built;
    const layout = flow.layout.map((column) => relation.columns[twin.columns.indexOf(column)] ?? column);
    return new Flow(flow.branches, layout, flow.partitionedBy).narrow(demand.columns);
  }

  #entryOf(origin: object, times: string): SharedFlow {
    const byTimes = this.#flows.get(origin) ?? new Map<string, SharedFlow>();
    const shared = byTimes.get(times) ?? { positions: new Set() };
    this.#flows.set(origin, byTimes.set(times, shared));
    return shared;
  }
}

function hasState(relation: Relation): boolean {
  if (relation.type === "scan") return !relation.isAppendOnly;
  return ["aggregate", "join", "ordered"].includes(relation.type) || followsClock(relation);
}
