/** A login was rejected. The message is for the user; it is the same for an unknown name and for a wrong password. */
export class LoginError extends Error {
  readonly code: "WRONG_LOGIN" | "TOO_MANY_TRIES" | "TOO_MANY_USERS";

  constructor(code: LoginError["code"], message: string) {
    super(message);
    this.code = code;
  }
}

/** The HTTP status for each reason. */
export const httpStatusByLoginError = { WRONG_LOGIN: 401, TOO_MANY_TRIES: 429, TOO_MANY_USERS: 429 } as const;
