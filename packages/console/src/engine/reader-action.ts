/** An action of the user with its time, and its form in the URL: `1200.append.hello~1340.flip.3`. */
export interface SimulationUserAction {
  /** Integer milliseconds of virtual time. */
  readonly atMs: number;
  readonly name: string;
  readonly argument: string;
}

/** Keeps the URL short enough to share. */
export const userActionsMax = 200;

export function encodeUserActions(actions: readonly SimulationUserAction[]): string {
  return actions
    .map(({ atMs, name, argument }) => [atMs, name, ...(argument === "" ? [] : [escapeText(argument)])].join("."))
    .join("~");
}

/** Ignores invalid actions, since anybody can edit a URL. */
export function decodeUserActions(text: string): SimulationUserAction[] {
  return text.split("~", userActionsMax).flatMap((part) => {
    const [, at, name, argument] = /^(\d{1,9})\.([a-zA-Z]+)(?:\.([^.]*))?$/.exec(part) ?? [];
    if (at === undefined || name === undefined) return [];
    try {
      return [{ atMs: Number(at), name, argument: decodeURIComponent(argument ?? "") }];
    } catch {
      return [];
    }
  });
}

/** Also escapes the two separators of actions. */
function escapeText(text: string): string {
  return encodeURIComponent(text).replaceAll(".", "%2E").replaceAll("~", "%7E");
}
