/** The part of the client's interface that the suite uses; the package has no types. */
declare module "ksqldb-client" {
  interface Result<Data = unknown> {
    readonly status?: number;
    readonly data?: Data;
    readonly error?: unknown;
  }

  interface Rows {
    readonly metadata: { readonly queryId: string };
    readonly rows?: readonly Readonly<Record<string, unknown>>[];
  }

  export default class KsqldbClient {
    constructor(options: { readonly host: string; readonly port: number });
    connect(): Promise<void>;
    disconnect(): Promise<void>;
    executeStatement(text: string): Promise<Result>;
    insertInto(stream: string, row: Readonly<Record<string, unknown>>): Promise<Result>;
    query(text: string): Promise<Result<Rows>>;
    streamQuery(text: string, onData: (data: Rows) => void, options?: object): Promise<Result>;
    terminatePushQuery(queryId: string): Promise<Result>;
  }
}
