// The part of node-postgres that pg_client.mjs uses.
declare module "pg" {
  interface NamedQuery {
    name: string;
    text: string;
    values: unknown[];
  }
  class Client {
    constructor(options: { host: string; database: string; user: string });
    connect(): Promise<void>;
    query(query: string | NamedQuery, values?: unknown[]): Promise<unknown>;
    end(): Promise<void>;
  }
  const pg: { Client: typeof Client };
  export default pg;
}
