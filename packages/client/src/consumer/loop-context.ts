/**
 * Finds out whether the running code belongs to the loop over a consumer's records: to its body, or to anything that
 * the body has called or started.
 *
 * The handlers of `run` are simply called with a mark of their record. For `for await` the mark is set when the loop
 * reads `done` of a result, because that happens inside of the function that has the loop. From there the mark follows
 * everything that the function calls or starts.
 */
import { CallContext } from "#callers";

type Loop<Item> = AsyncGenerator<Item, void, undefined>;

export class ConsumerLoopContext<Handled> {
  readonly #marks = new CallContext<Loop<unknown>>();
  readonly #handled = new CallContext<Handled>();
  /** The loop that is running now. */
  #loop: Loop<unknown> | undefined;

  /** Whether the caller belongs to the running loop. */
  get isCalling(): boolean {
    return this.#loop !== undefined && this.#marks.current === this.#loop;
  }

  /** The record whose handler is the caller, or has called or started the caller. */
  get handled(): Handled | undefined {
    return this.#handled.current;
  }

  handling<Result>(what: Handled, handler: () => Promise<Result>): Promise<Result> {
    return this.#handled.run(what, handler);
  }

  /** Returns the same loop. Its first result sets the mark, which then stays for the others. */
  marked<Item>(loop: Loop<Item>): Loop<Item> {
    const next = loop.next.bind(loop);
    loop.next = () => {
      if (this.#loop === loop) return next();
      this.#loop = loop;
      return next().then((result) => {
        if (result.done !== true) return this.#marking(result.value, loop);
        this.ended();
        return result;
      });
    };
    return loop;
  }

  ended(): void {
    this.#loop = undefined;
  }

  #marking<Item>(value: Item, loop: Loop<Item>): IteratorYieldResult<Item> {
    const marks = this.#marks;
    return {
      value,
      get done(): false {
        marks.markReader(loop);
        return false;
      },
    };
  }
}
