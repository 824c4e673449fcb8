/**
 * The signed-in users of one of Samsa's web servers, who are users of the cluster. Each has a client that is logged in
 * as them, so the cluster's ACLs apply to them, and its audit log names them.
 *
 * ```ts
 * const users = new Users({ clock, logIn: createClusterLogin(() => ({ brokers, tls })) });
 * using session = await users.enter({ name, password }, request.socket.remoteAddress);   // may reject with
 * SignInRefused
 * session.user.kafka.admin();
 * session.user.ended.addEventListener("abort", stopTheirQuery);   // the password was changed, or the user removed
 * ```
 */
import { createHmac, randomBytes } from "node:crypto";
import type { Clock } from "@samsa/env";
import type { ClusterLoginFunction, Credentials } from "./cluster-login.ts";
import { FailedLoginLimiter } from "./failed-logins.ts";
import { LoginError } from "./login-error.ts";
import { type ClusterUser, LoggedInUser } from "./user.ts";

/** Bounded, because each user has connections to the brokers. */
const usersMax = 200;

export interface UserSessionsOptions {
  readonly clock: Clock;
  readonly logIn: ClusterLoginFunction;
}

/** The user's client stays open at least until the session is disposed. */
export interface UserSession extends Disposable {
  readonly user: ClusterUser;
}

export class UserSessions {
  readonly #options: UserSessionsOptions;
  readonly #failures: FailedLoginLimiter;
  /** The key is an HMAC of name, password and address, so that no passwords are kept in the map. */
  readonly #sessions = new Map<string, Promise<LoggedInUser>>();
  readonly #digestKey = randomBytes(32);

  constructor(options: UserSessionsOptions) {
    this.#options = options;
    this.#failures = new FailedLoginLimiter(options.clock);
  }

  /**
   * Reuses the login of a user who is already logged in. Rejects with `LoginError`, or with the client's error if
   * the cluster cannot be reached.
   */
  async enter({ name, password, forwardedFor }: Credentials, address = ""): Promise<UserSession> {
    const credentials = { name, password, address, forwardedFor };
    const key = this.#digestOf(credentials);
    let coming = this.#sessions.get(key);
    if (coming === undefined) {
      coming = this.#logIn(key, credentials);
      this.#sessions.set(key, coming);
      coming.catch(() => this.#sessions.delete(key));
    }
    const user = await coming;
    return user.ended.aborted ? this.enter(credentials, address) : user.openSession();
  }

  async close(): Promise<void> {
    const sessions = await Promise.allSettled(this.#sessions.values());
    await Promise.all(sessions.map((each) => (each.status === "fulfilled" ? each.value.end() : undefined)));
  }

  #digestOf({ name, password, address, forwardedFor = address }: Credentials): string {
    return createHmac("sha256", this.#digestKey)
      .update(JSON.stringify([name, password, forwardedFor]))
      .digest("base64");
  }

  async #logIn(key: string, credentials: Credentials): Promise<LoggedInUser> {
    const { clock, logIn } = this.#options;
    if (this.#sessions.size >= usersMax)
      throw new LoginError("TOO_MANY_USERS", "Too many users are logged in. Try again later.");
    const location = JSON.stringify([credentials.address, credentials.name]);
    if (!this.#failures.allowsAttempt(location, key))
      throw new LoginError("TOO_MANY_TRIES", "Too many wrong passwords. Try again in a minute.");
    try {
      const loggedIn = await logIn(credentials);
      this.#failures.discardAttempt(location, key);
      return new LoggedInUser({ clock, logIn, credentials, loggedIn, left: () => this.#sessions.delete(key) });
    } catch (error) {
      if (!(error instanceof LoginError)) this.#failures.discardAttempt(location, key);
      throw error;
    }
  }
}
