/**
 * The signed-in users of one of Samsa's web servers, who are users of the cluster. Each has a client that is logged in
 * as them, so the cluster's ACLs apply to them, and its audit log names them.
 *
 * Each address of a user has its own client, because ACLs can name hosts. When all places are taken, the idle client
 * that was used longest ago is closed, and its user logs in again with the next request.
 */
import { createHmac, randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { tokenExpiryMs, unverifiedClaims } from "@samsa/commands/logins";
import type { Clock } from "@samsa/env";
import type { ClusterLoginFunction, Credentials } from "./cluster-login.ts";
import { FailedLoginLimiter } from "./failed-logins.ts";
import { LoginError } from "./login-error.ts";
import { requireUnexpiredToken } from "./oauth-login.ts";
import { type ClusterUser, LoggedInUser } from "./user.ts";

/** Bounded, because each client has connections to the brokers. */
const clientsMax = 200;
/** Further places for users with few logins, so that the long requests of one user lock nobody else out. */
const reserve = { clientsMax: 100, userLoginsMax: 5 };
/** The logins that wait while all clients are in use. */
const waiting = { loginsMax: 10_000, msMax: 30_000 };

export interface UserSessionsOptions {
  readonly clock: Clock;
  readonly logIn: ClusterLoginFunction;
}

/** The user's client stays open at least until the session is disposed. */
export interface UserSession extends Disposable {
  readonly user: ClusterUser;
}

interface Login {
  readonly claimedName: unknown;
  readonly origin: string;
  /** The user's newest bearer token from this origin. */
  readonly bearer: { token: string } | undefined;
  readonly coming: Promise<LoggedInUser>;
  user?: LoggedInUser;
  /** The open sessions, and the callers who wait for one. */
  uses: number;
}

export class UserSessions {
  readonly #options: UserSessionsOptions;
  readonly #failures: FailedLoginLimiter;
  /** In the order of their last use. The key is an HMAC of credentials and address, so that it reveals no password. */
  readonly #logins = new Map<string, Login>();
  readonly #digestKey = randomBytes(32);
  readonly #waiting = new Set<() => void>();
  #clients = 0;

  constructor(options: UserSessionsOptions) {
    this.#options = options;
    this.#failures = new FailedLoginLimiter(options.clock);
  }

  /**
   * Reuses the login of a user who is already logged in. Rejects with `LoginError`, or with the client's error if
   * the cluster cannot be reached.
   */
  async enter(credentials: Credentials, address = ""): Promise<UserSession> {
    const token = "token" in credentials ? credentials.token : undefined;
    if (typeof token === "string") requireUnexpiredToken(token, this.#options.clock.nowMs());
    const origin = credentials.forwardedFor ?? address;
    const key = this.#digestOf(credentials, origin);
    let login = this.#logins.get(key);
    if (login === undefined) {
      const bearer = typeof token === "string" ? { token } : undefined;
      const claimedName = "name" in credentials ? credentials.name : (unverifiedClaims(bearer?.token ?? "").sub ?? key);
      const coming = this.#logIn(
        key,
        { ...credentials, address, ...(bearer && { token: async () => bearer.token }) },
        claimedName,
      );
      coming.catch(() => this.#logins.delete(key));
      login = { claimedName, origin, bearer, coming, uses: 0 };
    }
    this.#logins.delete(key);
    this.#logins.set(key, login);
    return (await this.#openSession(login)) ?? this.enter(credentials, address);
  }

  /** Does not wait for the next check of the user's credentials. */
  async endLoginsOf(name: string): Promise<void> {
    const users = Array.from(this.#logins.values(), ({ user }) => user).filter((user) => user?.name === name);
    await Promise.all(users.map((user) => user?.end()));
  }

  async close(): Promise<void> {
    await Promise.allSettled(Array.from(this.#logins.values(), async ({ coming }) => (await coming).end()));
  }

  /** Returns undefined if the login has ended meanwhile. */
  async #openSession(login: Login): Promise<UserSession | undefined> {
    login.uses++;
    const user = await login.coming;
    if (user.ended.aborted) return undefined;
    if (login.user === undefined) this.#renewTokens(login, user);
    login.user = user;
    const session = user.openSession();
    let isOver = false;
    const end = (): void => {
      if (isOver) return;
      isOver = true;
      session[Symbol.dispose]();
      login.uses--;
      this.#admit();
    };
    return { user, [Symbol.dispose]: end };
  }

  /** Open requests with earlier tokens, such as queries, continue with the new one, unless it would give them other groups. */
  #renewTokens({ bearer: newer, origin }: Login, { name, groups }: LoggedInUser): void {
    if (newer === undefined) return;
    for (const other of this.#logins.values()) {
      if (other.bearer === undefined || other.origin !== origin || other.user?.name !== name) continue;
      if (!isDeepStrictEqual(other.user.groups, groups)) continue;
      if (other.uses > 0 && tokenExpiryMs(other.bearer.token) < tokenExpiryMs(newer.token))
        other.bearer.token = newer.token;
    }
  }

  #digestOf(credentials: Credentials, origin: string): string {
    const secret = "token" in credentials ? credentials.token : [credentials.name, credentials.password];
    // A series of tokens belongs to one session of the console.
    if (typeof secret === "function") return randomBytes(32).toString("base64");
    return createHmac("sha256", this.#digestKey)
      .update(JSON.stringify([secret, origin]))
      .digest("base64");
  }

  async #logIn(key: string, credentials: Credentials, claimedName: unknown): Promise<LoggedInUser> {
    // Tokens cannot be guessed, and a limit would lock out all users behind one proxy.
    if ("token" in credentials) return this.#openClient(key, credentials, claimedName);
    const location = JSON.stringify([credentials.address, credentials.name]);
    // Requests that one server forwards for many addresses are one attempt.
    const attempt = this.#digestOf(credentials, "");
    if (!this.#failures.allowsAttempt(location, attempt))
      throw new LoginError("TOO_MANY_TRIES", "Too many wrong passwords. Try again in a minute.");
    try {
      const user = await this.#openClient(key, credentials, claimedName);
      this.#failures.discardAttempt(location, attempt);
      return user;
    } catch (error) {
      if (!(error instanceof LoginError && error.code === "WRONG_LOGIN"))
        this.#failures.discardAttempt(location, attempt);
      throw error;
    }
  }

  async #openClient(key: string, credentials: Credentials, claimedName: unknown): Promise<LoggedInUser> {
    const { clock, logIn } = this.#options;
    if (this.#needsReserve(claimedName)) this.#clients++;
    else await this.#waitForPlace();
    const freePlace = (): void => {
      this.#clients--;
      this.#admit();
    };
    const left = (): void => {
      this.#logins.delete(key);
      freePlace();
    };
    try {
      return new LoggedInUser({ clock, logIn, credentials, loggedIn: await logIn(credentials), left });
    } catch (error) {
      freePlace();
      throw error;
    }
  }

  #needsReserve(name: unknown): boolean {
    if (this.#clients < clientsMax || this.#clients >= clientsMax + reserve.clientsMax) return false;
    const logins = [...this.#logins.values()];
    return (
      logins.every(({ uses }) => uses > 0) &&
      logins.filter(({ claimedName }) => claimedName === name).length < reserve.userLoginsMax
    );
  }

  #waitForPlace(): Promise<void> {
    return new Promise((resolve, reject) => {
      const refuse = (): void =>
        reject(new LoginError("TOO_MANY_USERS", "Too many users are logged in. Try again later."));
      if (this.#waiting.size >= waiting.loginsMax) return refuse();
      const timer = this.#options.clock.setTimer(waiting.msMax, () => {
        this.#waiting.delete(admit);
        refuse();
      });
      const admit = (): void => {
        timer.cancel();
        resolve();
      };
      this.#waiting.add(admit);
      this.#admit();
    });
  }

  /** Gives a place to the login that has waited longest. The end of an idle client calls this again. */
  #admit(): void {
    const [next] = this.#waiting;
    if (next === undefined) return;
    if (this.#clients < clientsMax) {
      this.#clients++;
      this.#waiting.delete(next);
      next();
    } else void [...this.#logins.values()].find(({ uses }) => uses === 0)?.user?.end();
  }
}
