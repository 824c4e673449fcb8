/**
 * The signed-in users of one of Samsa's web servers, who are users of the cluster. Each has a client that is logged in
 * as them, so the cluster's ACLs apply to them, and its audit log names them.
 *
 * ```ts
 * const people = new People({ clock, logIn: clusterLogin(() => ({ brokers, tls })) });
 * using visit = await people.enter({ name, password }, request.socket.remoteAddress);   // may reject with SignInRefused
 * visit.person.kafka.admin();
 * visit.person.ended.addEventListener("abort", stopTheirQuery);   // the password was changed, or the user removed
 * ```
 */
import { createHmac, randomBytes } from "node:crypto";
import type { Clock } from "@samsa/env";
import type { Credentials, LogIn } from "./cluster-login.ts";
import { FailedLogins } from "./failed-logins.ts";
import { type Person, PersonInside } from "./person.ts";
import { SignInRefused } from "./sign-in-refused.ts";

/** Bounded, because each person has connections to the brokers. */
const peopleMax = 200;

export interface PeopleOptions {
  readonly clock: Clock;
  readonly logIn: LogIn;
}

/** The person's client stays open at least until the visit is disposed. */
export interface Visit extends Disposable {
  readonly person: Person;
}

export class People {
  readonly #options: PeopleOptions;
  readonly #failures: FailedLogins;
  /** The key is an HMAC of name, password and address, so that no passwords are kept in the map. */
  readonly #people = new Map<string, Promise<PersonInside>>();
  readonly #digestKey = randomBytes(32);

  constructor(options: PeopleOptions) {
    this.#options = options;
    this.#failures = new FailedLogins(options.clock);
  }

  /**
   * Reuses the login of a person who is already signed in. Rejects with `SignInRefused`, or with the client's error if
   * the cluster cannot be reached.
   */
  async enter({ name, password, forwardedFor }: Credentials, address = ""): Promise<Visit> {
    const credentials = { name, password, address, forwardedFor };
    const key = this.#digestOf(credentials);
    let coming = this.#people.get(key);
    if (coming === undefined) {
      coming = this.#logIn(key, credentials);
      this.#people.set(key, coming);
      coming.catch(() => this.#people.delete(key));
    }
    const person = await coming;
    return person.ended.aborted ? this.enter(credentials, address) : person.visit();
  }

  async close(): Promise<void> {
    const people = await Promise.allSettled(this.#people.values());
    await Promise.all(people.map((each) => (each.status === "fulfilled" ? each.value.end() : undefined)));
  }

  #digestOf({ name, password, address, forwardedFor = address }: Credentials): string {
    return createHmac("sha256", this.#digestKey)
      .update(JSON.stringify([name, password, forwardedFor]))
      .digest("base64");
  }

  async #logIn(key: string, credentials: Credentials): Promise<PersonInside> {
    const { clock, logIn } = this.#options;
    if (this.#people.size >= peopleMax)
      throw new SignInRefused("TOO_MANY_PEOPLE", "Too many users are logged in. Try again later.");
    const place = JSON.stringify([credentials.address, credentials.name]);
    if (!this.#failures.mayTry(place, key))
      throw new SignInRefused("TOO_MANY_TRIES", "Too many wrong passwords. Try again in a minute.");
    try {
      const loggedIn = await logIn(credentials);
      this.#failures.wasNone(place, key);
      return new PersonInside({ clock, logIn, credentials, loggedIn, left: () => this.#people.delete(key) });
    } catch (error) {
      if (!(error instanceof SignInRefused)) this.#failures.wasNone(place, key);
      throw error;
    }
  }
}
