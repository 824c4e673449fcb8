/**
 * A circuit is a running dataflow: the operators of its nodes, connected and with their stores. A view's task or a
 * SELECT runs it.
 *
 * Changes, which are rows with a weight (1 inserts, -1 retracts), enter through `inlets`. An operator with state only
 * buffers them. `flush` then lets each operator process its buffer, inputs first. In a view, an operator with too many
 * results for one transaction stores the rest as jobs in its *backlog*, and the next flush continues with those jobs.
 */

import { Backlog, type TransactionBudget } from "../../storage/stores/backlog.ts";
import type { OperatorStore } from "../../storage/stores/operator-store.ts";
import type { FailedRow } from "../records/error-scopes.ts";
import { ErrorCounts, type RowErrors } from "./error-counts.ts";
import type { DataflowNode, OperatorContext, OperatorNode } from "./nodes.ts";
import type { ChangeOperator, Emit, RowOrigin, Work } from "./operators/operator.ts";
import { SmallStateOperator } from "./operators/small-state.ts";

export interface CircuitHost
  extends Pick<OperatorContext, "isFinal" | "reportLate" | "partitionCount" | "requireMemory"> {
  readonly openStore: (node: OperatorNode) => OperatorStore;
  /** Whether the inputs of a repartition are in this circuit too. */
  readonly isWhole: boolean;
  /** Set for a query that runs once and sorts its results. */
  readonly startsSmall?: boolean | undefined;
  /** Functions that get the changes of a node in addition to the node's readers. */
  readonly observers?: ReadonlyMap<DataflowNode, readonly Emit[]> | undefined;
  /** Returns what takes the place of an input of the operator. */
  readonly wrapInput?: (node: OperatorNode, emit: Emit) => Emit;
  /** Gets each error at once, with its row. `takeErrors` only has the sums. */
  readonly onError?: (doing: string, weight: number, cause: unknown, failed: FailedRow | undefined) => void;
  /** The buffered bytes above which a flush is due. */
  readonly bufferBytesMax: () => number;
  /** Set if a flush may leave work to the next one. */
  readonly budget?: TransactionBudget;
}

interface FlushedOperator {
  readonly node: DataflowNode;
  readonly operator: ChangeOperator;
  readonly store: OperatorStore | undefined;
  readonly backlog: Backlog | undefined;
}

/** No stored job has this id. */
const withoutJobs = -1;

export class Circuit {
  /** Where changes enter. */
  readonly inlets: Map<Exclude<DataflowNode, OperatorNode>, Emit> = new Map();
  readonly stores: OperatorStore[] = [];
  readonly origin: RowOrigin = { timestamp: -1 };
  /** The bytes that operators have buffered since the last flush began. */
  bufferedBytes = 0;
  /** The value of `now()` in the next flush. */
  nowMs = 0;
  readonly #host: CircuitHost;
  /** Each operator comes after its inputs. */
  readonly #operators: FlushedOperator[] = [];
  readonly #backlogs: Backlog[] = [];
  /** The backlogs that store jobs are numbered as they are opened, and that number is the id of their jobs. */
  #nextJobsId = 0;
  /** The readers of each node that several nodes may share. Only nodes with state are shared. */
  readonly #readers = new Map<DataflowNode, Emit[]>();
  readonly #errors = new ErrorCounts();

  constructor(host: CircuitHost) {
    this.#host = host;
  }

  /** Adds a node and its inputs. */
  add(node: DataflowNode, next: Emit): void {
    const known = this.#readers.get(node);
    if (known !== undefined) return void known.push(next);
    const observe = this.#host.observers?.get(node);
    const readers = observe === undefined ? [next] : [...observe, next];
    const canBeShared = this.#host.isWhole && node.type === "operator" && node.state !== undefined;
    if (canBeShared) this.#readers.set(node, readers);
    const emit: Emit =
      observe === undefined && !canBeShared
        ? next
        : (row, weight) => {
            for (const read of readers) read(row, weight);
          };
    const { isWhole, openStore, isFinal, reportLate, partitionCount, requireMemory, budget } = this.#host;
    if (node.type === "operator") {
      const store = node.state && openStore(node);
      if (store !== undefined) this.stores.push(store);
      let backlog: Backlog | undefined;
      const register = (opened: Backlog): Backlog => {
        backlog = opened;
        this.#backlogs.push(opened);
        return opened;
      };
      const context: OperatorContext = {
        emit,
        origin: this.origin,
        store: store as OperatorStore,
        report: this.report,
        isFinal,
        reportLate,
        partitionCount,
        requireMemory,
        buffer: this.#buffer,
        nowMs: () => this.nowMs,
        openBacklog: () => budget && register(new Backlog(budget, this.#nextJobsId++)),
        openSharedBacklog: () => (budget?.isShared ? register(new Backlog(budget, withoutJobs)) : undefined),
      };
      const small = this.#host.startsSmall ? node.createSmall?.(context) : undefined;
      const operator = small === undefined ? node.create(context) : new SmallStateOperator(node, small, context);
      const inputs = operator.inputs.map((input) => this.#host.wrapInput?.(node, input) ?? input);
      for (const [index, input] of node.inputs.entries()) this.add(input, inputs[index] as Emit);
      if (operator.flush !== undefined) this.#operators.push({ node, operator, store, backlog });
    } else if (node.type === "repartition" && isWhole) for (const input of node.inputs) this.add(input, emit);
    else this.inlets.set(node, emit);
  }

  get isFull(): boolean {
    return this.bufferedBytes > this.#host.bufferBytesMax();
  }

  /** The values of `now()` for which the results of the last flush hold. */
  get validity(): readonly [fromMs: number, untilMs: number] {
    const all = this.#operators.flatMap(({ operator: { validity } }) => (validity ? [validity] : []));
    return [Math.max(0, ...all.map(([fromMs]) => fromMs)), Math.min(...all.map(([, untilMs]) => untilMs))];
  }

  /** Whether the last flush has left work. No input may be added until that work is done. */
  get hasBacklog(): boolean {
    return this.#backlogs.some(({ hasWork }) => hasWork);
  }

  /** Whether an operator stores work that it leaves to the next flush. */
  get canDefer(): boolean {
    return this.#backlogs.length > 0;
  }

  /** Processes or defers all buffered changes, and releases the state that the watermark has passed. */
  *flush(watermarkMs?: number): Work {
    const { budget } = this.#host;
    if (budget !== undefined) budget.isSpent = false;
    for (const backlog of this.#backlogs) backlog.beginTransaction();
    // The last backlog comes first, because the earlier ones would add to it.
    for (let index = this.#operators.length - 1; index > 0; index--)
      if (this.#operators[index]?.backlog?.hasWork) yield* this.#flushFrom(index);
    yield* this.#flushFrom(0, watermarkMs);
    budget?.store.save();
  }

  /**
   * A flush for a query that runs once. It covers `nodes`, which must include their inputs, or else all nodes. Stores
   * are only saved when the buffers are full, so until then `bufferedBytes` also counts the writes to the stores.
   */
  *advance(nodes?: ReadonlySet<DataflowNode>): Work {
    let wasFull = false;
    for (const [index, { node, operator }] of this.#operators.entries())
      if (nodes === undefined || nodes.has(node))
        for (const _ of operator.flush?.() ?? []) {
          wasFull ||= this.isFull;
          if (this.isFull) yield* this.#flushFrom(index + 1);
          yield;
        }
    if (wasFull) yield* this.flush();
  }

  *#flushFrom(first: number, watermarkMs?: number): Work {
    for (const [index, { operator, store }] of this.#operators.entries()) {
      if (index < first) continue;
      this.bufferedBytes = 0;
      for (const work of [
        operator.flush?.(this.hasBacklog ? undefined : watermarkMs),
        this.#expire(operator, watermarkMs),
      ])
        for (const _ of work ?? []) {
          // One change can have very many results.
          if (this.isFull) yield* this.#flushFrom(index + 1);
          yield;
        }
      if (store?.saveIncrementally) yield* store.saveIncrementally();
      else store?.save();
    }
    this.bufferedBytes = 0;
  }

  /** Deferred changes still need the state. */
  *#expire(operator: ChangeOperator, watermarkMs: number | undefined): Work {
    if (watermarkMs !== undefined && !this.hasBacklog) yield* operator.expire?.(watermarkMs) ?? [];
  }

  /** Returns the errors since the last call, one for each expression. */
  takeErrors(): RowErrors[] {
    return this.#errors.take();
  }

  readonly report: OperatorContext["report"] = (doing, reason, weight, cause, failed) => {
    this.#errors.report(doing, reason, weight, cause);
    if (cause !== undefined && weight !== 0) this.#host.onError?.(doing, weight, cause, failed);
  };

  readonly #buffer = (bytes: number): void => {
    this.bufferedBytes += bytes;
  };
}
