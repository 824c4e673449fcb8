/** Drops repeated "has no effect" notices in a session that asks for few messages, as a dump's script does. */

export class RepeatedNotices {
  readonly #reasons = new Set<string>();

  shouldSkip(notice: string, properties: ReadonlyMap<string, string>): boolean {
    const reason = /^.* has no effect: (.*)$/s.exec(notice)?.[1];
    if (reason === undefined) return false;
    if (!/^(?:warning|error)$/i.test(properties.get("client_min_messages") ?? "")) return false;
    return this.#reasons.size === this.#reasons.add(reason).size;
  }
}
