/**
 * Ends the plans of live queries when the tables that inherit from one of their tables change, so that they are planned
 * again. A query of an imported parent table (PostgreSQL's INHERITS) also reads its descendants, and its plan lists
 * them.
 */

import { defaultSpelling } from "../../../common/parser/names.ts";
import type { Catalogue } from "../../../engine/catalogue/catalogue.ts";
import type { DataSource } from "../../../language/sources/source.ts";

export interface WatchedPlan extends Disposable {
  readonly ended: AbortSignal;
}

export class InheritanceWatch {
  /** Each plan has its own signal, because the cleanup of `AbortSignal.any` is quadratic in a shared signal's users. */
  readonly #plans = new Map<AbortController, readonly DataSource[]>();
  /** By the name of each parent, its descendants as one text. */
  #descendants: ReadonlyMap<string, string> = new Map();

  /** Undefined if no source is a database's table. */
  watch(sources: readonly DataSource[]): WatchedPlan | undefined {
    if (sources.every(({ envelope }) => envelope === undefined)) return undefined;
    const ending = new AbortController();
    this.#plans.set(ending, sources);
    this.#endIfChanged(ending, sources);
    return { ended: ending.signal, [Symbol.dispose]: () => void this.#plans.delete(ending) };
  }

  notify({ sources }: Catalogue): void {
    const parents = [...sources.values()].filter(({ inheritedBy }) => inheritedBy?.length);
    const descendants = new Map(parents.map(({ name, inheritedBy }) => [name, String(inheritedBy)]));
    if (String([...descendants]) === String([...this.#descendants])) return;
    this.#descendants = descendants;
    for (const [ending, own] of this.#plans) this.#endIfChanged(ending, own);
  }

  #endIfChanged(ending: AbortController, sources: readonly DataSource[]): void {
    const changed = sources.find(
      ({ name, inheritedBy = [] }) => String(inheritedBy) !== (this.#descendants.get(name) ?? ""),
    );
    if (changed !== undefined)
      ending.abort(new Error(`Other tables inherit from ${defaultSpelling(changed.name)} now.`));
  }
}
