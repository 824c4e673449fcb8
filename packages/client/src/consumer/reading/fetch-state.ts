/**
 * The states of a consumed partition, after `FetchStates` of Kafka's consumer, and their transitions
 * (docs/internals/consumer.md has the diagram).
 *
 * Invariants: a partition has no position while it is `initializing`, and has one while it is `fetching` or in
 * `await validation`. No transition leaves `unassigned`.
 */

export type FetchState =
  /** The start position is unknown. */
  | "initializing"
  | "fetching"
  /**
   * The leader has refused the position as out of range, or has returned a diverging epoch. Another leader may have it,
   * so it is fetched once more with current metadata, after the buffered records are processed.
   */
  | "await validation"
  /** `onAssigned` is running. */
  | "await callback"
  /** The position is out of range, and the consumer looks up why. */
  | "await reset"
  /** The current records are finished, and no more are taken. */
  | "pending revocation"
  /** The partition no longer belongs to this consumer. */
  | "unassigned";

export type FetchStateEvent =
  /** The position was set, advanced or cleared. */
  | "position changed"
  | "position refused"
  /** The leader has accepted the position, or has refused it again. */
  | "validation ended"
  | "callback started"
  | "reset started"
  /** The callback or the reset has ended. */
  | "wait ended"
  | "revoked"
  | "unassigned";

/** An event that does not apply leaves the state as it is. */
export function nextFetchState(state: FetchState, event: FetchStateEvent, hasPosition: boolean): FetchState {
  if (state === "unassigned" || event === "unassigned") return "unassigned";
  if (state === "pending revocation" || event === "revoked") return "pending revocation";
  const byPosition = hasPosition ? "fetching" : "initializing";
  const isWaiting = state === "await callback" || state === "await reset";
  switch (event) {
    case "position changed":
      return isWaiting ? state : byPosition;
    case "position refused":
      return state === "fetching" ? "await validation" : state;
    case "validation ended":
      return state === "await validation" ? "fetching" : state;
    case "callback started":
      return "await callback";
    case "reset started":
      return "await reset";
    case "wait ended":
      return isWaiting ? byPosition : state;
  }
}
