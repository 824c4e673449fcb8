/** A dump has a statement without effect for each of its objects. It asks for few messages, so each reason is named once. */

export class RepeatedNotices {
  readonly #reasons = new Set<string>();

  /** What is not enforced is always named. */
  shouldSkip(notice: string, properties: ReadonlyMap<string, string>): boolean {
    const reason = /^.* has no effect: (.*)$/s.exec(notice)?.[1];
    if (reason === undefined || reason.includes("not enforced")) return false;
    if (!/^(?:warning|error)$/i.test(properties.get("client_min_messages") ?? "")) return false;
    return this.#reasons.size === this.#reasons.add(reason).size;
  }
}
