/** The topics in which the records of each table end up. */
import type { TopicRouting } from "../../connector/context.ts";

export class TopicRoutes {
  readonly #routing: TopicRouting;
  /** By the topic before the transforms. */
  readonly #routes = new Map<string, Set<string>>();

  constructor(routing: TopicRouting) {
    this.#routing = routing;
  }

  add(original: string, topic: string): void {
    if (this.#routing.hasTransforms) this.#of(original).add(topic);
  }

  targetsOf(originals: readonly string[]): ReadonlySet<string> {
    if (!this.#routing.hasTransforms) return new Set(originals);
    return new Set(originals.flatMap((original) => (this.#of(original).size > 0 ? [...this.#of(original)] : original)));
  }

  #of(original: string): Set<string> {
    const routes = this.#routes.getOrInsertComputed(original, () => new Set(this.#routing.routesOf?.(original)));
    return routes;
  }
}
