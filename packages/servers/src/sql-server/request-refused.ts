/** A rejected request, with ksqlDB's error code: the HTTP status × 100, plus a detail code. */
export class RequestRefused extends Error {
  override readonly name = "RequestRefused";
  readonly statusCode: number;
  readonly errorCode: number;

  constructor(statusCode: number, reason: string, detail = 0) {
    super(reason);
    this.statusCode = statusCode;
    this.errorCode = statusCode * 100 + detail;
  }
}
