// Notes each request that supertest sends to a server within the tests' own process. The tests run as
// they always do. in_process_requests.hpp describes the file that this writes.
"use strict";
const { appendFileSync } = require("node:fs");
const http = require("node:http");

// Tests may clear the environment, and replace the clocks.
const notes = String(process.env.LOCKSTEP_REQUESTS);
const host = `localhost:${process.env.PORT}`;
const now = process.hrtime.bigint;

/** @type {Set<http.Server>} */
const servers = new Set();

/** @param {unknown} port */
function isOwnPort(port) {
  return [...servers].some((server) => {
    const address = server.address();
    return typeof address === "object" && address?.port === Number(port);
  });
}

/** @param {string} start @param {http.OutgoingHttpHeaders} headers @param {Buffer[]} chunks */
function message(start, headers, chunks) {
  const body = Buffer.concat(chunks);
  const lines = [start, `content-length: ${body.length}`];
  for (const [name, values] of Object.entries(headers)) {
    if (name === "content-length" || name === "transfer-encoding") continue;
    for (const value of [values].flat()) lines.push(`${name}: ${value}`);
  }
  return Buffer.concat([Buffer.from([...lines, "", ""].join("\r\n"), "latin1"), body]);
}

/**
 * Copies what is passed to a stream's method, without a listener that would change how it flows.
 * @param {any} stream @param {string} method @param {Buffer[]} chunks
 */
function copyChunks(stream, method, chunks) {
  const original = stream[method];
  stream[method] = (/** @type {any[]} */ ...parameters) => {
    const [chunk, encoding] = parameters;
    if (typeof chunk === "string") chunks.push(Buffer.from(chunk, Buffer.isEncoding(encoding) ? encoding : "utf8"));
    else if (ArrayBuffer.isView(chunk)) chunks.push(Buffer.from(/** @type {Uint8Array} */ (chunk)));
    return original.apply(stream, parameters);
  };
}

/** @param {http.ClientRequest} outgoing */
function note(outgoing) {
  const begin = now();
  /** @type {Buffer[]} */
  const sent = [];
  /** @type {Buffer[]} */
  const received = [];
  /** @param {Buffer} response */
  const write = (response) => {
    const request = message(`${outgoing.method} ${outgoing.path} HTTP/1.1`, { ...outgoing.getHeaders(), host }, sent);
    const head = Buffer.from(`${begin} ${now()} ${request.length} ${response.length}\n`);
    appendFileSync(notes, Buffer.concat([head, request, response]));
  };
  copyChunks(outgoing, "write", sent);
  copyChunks(outgoing, "end", sent);
  outgoing.prependOnceListener("response", (response) => {
    copyChunks(response, "push", received);
    response.prependOnceListener("end", () => write(message(`HTTP/1.1 ${response.statusCode} Recorded`, response.headers, received)));
  });
}

const { listen } = http.Server.prototype;
http.Server.prototype.listen = function (/** @type {any[]} */ ...parameters) {
  servers.add(this);
  this.once("close", () => servers.delete(this));
  return Reflect.apply(listen, this, parameters);
};

const { request } = http;
http.request = function (/** @type {any[]} */ ...parameters) {
  const outgoing = Reflect.apply(request, this, parameters);
  // The application's own client may call a mock server in the same process.
  if (isOwnPort(parameters[0]?.port) && new Error().stack?.includes("superagent")) note(outgoing);
  return outgoing;
};
