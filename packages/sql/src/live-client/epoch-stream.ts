/**
 * A SQL server's event stream to a client that needs to know at which epochs each result holds. Most results do not
 * change from one epoch to the next. They share a *frontier*, which is an advancing range of epochs. The stream numbers
 * each frontier, and one frame such as `{ frontier: 1, epochs: [7, 9] }` advances all its results.
 */
import { EventStream } from "./event-stream.ts";
import type { EpochRange, Frontier } from "./frontier.ts";
import type { Frame, LiveResult, ResultFrame } from "./protocol.ts";

export class EpochStream extends EventStream {
  readonly #frontiers = new Map<Frontier, { readonly id: number; sent?: EpochRange | undefined }>();
  #lastId = 0;
  #hasNewFrontier = false;

  override close(): void {
    super.close();
    for (const { listeners } of this.#frontiers.keys()) listeners.delete(this.requestEvent);
  }

  protected override isMereProgress(before: LiveResult, after: LiveResult): boolean {
    const isImplied = after.frontier !== undefined || before.epochs === after.epochs;
    return super.isMereProgress(before, after) && before.frontier === after.frontier && isImplied;
  }

  protected override epochsOf({ epochs, frontier }: LiveResult): Pick<ResultFrame, "epochs" | "frontier"> {
    if (frontier !== undefined && !this.#frontiers.has(frontier)) {
      this.#frontiers.set(frontier, { id: ++this.#lastId });
      this.#hasNewFrontier = true;
      frontier.listeners.add(this.requestEvent);
    }
    return { epochs, frontier: frontier && this.#frontiers.get(frontier)?.id };
  }

  protected override lastFrames(): Frame[] {
    const frames = this.#hasNewFrontier ? this.#forgetUnused() : [];
    for (const [{ epochs }, known] of this.#frontiers) {
      if (epochs !== known.sent) frames.push({ frontier: known.id, epochs });
      known.sent = epochs;
    }
    return frames;
  }

  #forgetUnused(): Frame[] {
    const unused = new Map(this.#frontiers);
    for (const { sent } of this.queries.values()) if (sent?.frontier) unused.delete(sent.frontier);
    this.#hasNewFrontier = false;
    return Array.from(unused, ([frontier, { id }]) => {
      frontier.listeners.delete(this.requestEvent);
      this.#frontiers.delete(frontier);
      return { frontier: id };
    });
  }
}
