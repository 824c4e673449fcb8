/** Checks the changes of state of live queries, in servers and in pages, which have no `node:assert`. */

/** For each state, the states that can follow it. */
export type Transitions<State extends string> = Readonly<Record<State, readonly State[]>>;

export function assertTransition<State extends string>(allowed: Transitions<State>, from: State, to: State): void {
  if (!allowed[from].includes(to)) throw new Error(`A live query cannot go from "${from}" to "${to}".`);
}
