/** Inferred fields and field numbers depend on a subject's earlier versions, so the tasks of a worker register in turn. */
export class RegistrationQueue {
  /** The last pending registration of each subject. */
  readonly #pending = new Map<string, Promise<unknown>>();
  #finishedCount = 0;

  /** `register` gets a result of `lookUp` that includes all earlier registrations. */
  async run<Found, Result>(
    subject: string,
    lookUp: () => Promise<Found>,
    register: (found: Found) => Promise<Result>,
  ): Promise<Result> {
    const finishedCount = this.#finishedCount;
    // A task that cannot reach its registry must not delay the others.
    const found = await lookUp();
    const start = async (): Promise<Result> => register(finishedCount === this.#finishedCount ? found : await lookUp());
    const own: Promise<Result> = (this.#pending.get(subject)?.then(start, start) ?? start()).finally(() => {
      this.#finishedCount++;
      if (this.#pending.get(subject) === own) this.#pending.delete(subject);
    });
    this.#pending.set(subject, own);
    return own;
  }
}
